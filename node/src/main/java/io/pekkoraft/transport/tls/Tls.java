package io.pekkoraft.transport.tls;

import com.typesafe.config.Config;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.artery.tcp.ConfigSSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.apache.pekko.remote.artery.tcp.SSLEngineProviderSetup;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.ClassTag;

/**
 * Secures direct connections with Artery's {@code SSLEngineProvider}. Mutual authentication is
 * always required, regardless of Artery's setting. Thread-safe.
 */
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final String TRANSPORT = "pekko.remote.artery.transport";
  static final String PROVIDER = "pekko.remote.artery.ssl.ssl-engine-provider";

  private static final int MAX_LOGGED_CAUSES = 10;

  private final SSLEngineProvider provider;
  private final Executor blocking;
  private final long handshakeTimeoutNanos;
  private final AtomicBoolean hasLoggedSharedCertificate = new AtomicBoolean();
  private final Set<String> loggedCauses = ConcurrentHashMap.newKeySet();

  /**
   * @param blocking the executor for the handshake's blocking tasks
   */
  public Tls(SSLEngineProvider provider, Executor blocking, long handshakeTimeoutNanos) {
    this.provider = provider;
    this.blocking = blocking;
    this.handshakeTimeoutNanos = handshakeTimeoutNanos;
  }

  static boolean isEnabled(Config config) {
    return config.getBoolean("pekko.remote.artery.enabled")
        && config.getString(TRANSPORT).equalsIgnoreCase("tls-tcp");
  }

  /** Returns whether Artery has TLS with certificates that an operator provides, and renews. */
  public static boolean usesKeyStores(Config config) {
    return isEnabled(config) && !SharedSecretTls.isSelected(config);
  }

  static PlainText plainText(SSLEngineProvider provider) {
    return provider instanceof SharedSecretTls secret ? secret.plainText() : PlainText.REFUSE;
  }

  /**
   * Returns Artery's provider, or null if Artery does not use TLS. Blocks.
   *
   * @throws IllegalStateException if the key stores are unusable, which Artery does not check at
   *     startup
   */
  public static @Nullable SSLEngineProvider provider(ExtendedActorSystem system) {
    if (!OpenRemoting.listens(system) || !isEnabled(system.settings().config())) {
      return null;
    }
    try {
      SSLEngineProvider provider = configured(system);
      SSLEngine unused = provider.createServerSSLEngine("localhost", 0);
      return provider;
    } catch (RuntimeException invalid) {
      throw new IllegalStateException(
          "the stores of pekko.remote.artery.ssl cannot be used: " + rootMessage(invalid), invalid);
    }
  }

  static String rootMessage(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Starts monitoring the expiry of the provider's certificate. Blocks. */
  public static CertificateExpiry watchExpiry(
      ExtendedActorSystem system, SSLEngineProvider provider) {
    return CertificateExpiry.watch(
        Adapter.toTyped(system),
        "connections between members",
        provider instanceof ConfigSSLEngineProvider
            ? "Renew it and restart this process: its ssl-engine-provider does not reload the key"
                + " store (docs/operations/secure.md)."
            : "Renew it (docs/operations/secure.md).",
        () -> ShownCertificates.of(provider));
  }

  private static SSLEngineProvider configured(ExtendedActorSystem system) {
    Option<SSLEngineProviderSetup> setup =
        system.settings().setup().get(ClassTag.apply(SSLEngineProviderSetup.class));
    if (setup.isDefined()) {
      return setup.get().sslEngineProvider().apply(system);
    }
    return system
        .dynamicAccess()
        .<SSLEngineProvider>createInstanceFor(
            system.settings().config().getString(PROVIDER),
            CollectionConverters.asScala(
                    List.<Tuple2<Class<?>, Object>>of(new Tuple2<>(ActorSystem.class, system)))
                .toSeq(),
            ClassTag.apply(SSLEngineProvider.class))
        .get();
  }

  /** Returns whether outgoing connections do without TLS. */
  public boolean sendsPlainText() {
    return plainText(provider).isSent();
  }

  /** Creates the handler for an outgoing connection. Blocks. */
  public End client(String host, int port) {
    return new End(provider.createClientSSLEngine(host, port), host, true);
  }

  /** Creates the handler for a connection accepted at the given local address. Blocks. */
  public ChannelHandler server(String host, int port) {
    SSLEngine engine =
        provider instanceof SharedSecretTls secret
            ? secret.engine(false)
            : provider.createServerSSLEngine(host, port);
    engine.setNeedClientAuth(true);
    End end = new End(engine, host, false);
    return plainText(provider).isAccepted() ? new FirstByte(end) : end;
  }

  /** Gives way to the TLS handler if the first byte begins TLS, and otherwise just goes. */
  private static final class FirstByte extends ByteToMessageDecoder {
    private final End end;

    FirstByte(End end) {
      this.end = end;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
      if (PlainText.beginsTls(in.getByte(in.readerIndex()))) {
        context.pipeline().replace(this, null, end);
      } else {
        context.pipeline().remove(this);
      }
    }
  }

  /** The TLS handler at one end of a connection. */
  public final class End extends SslHandler {
    private final String host;
    private final boolean client;

    private End(SSLEngine engine, String host, boolean client) {
      super(engine, false, blocking);
      this.host = host;
      this.client = client;
      setHandshakeTimeout(handshakeTimeoutNanos, TimeUnit.NANOSECONDS);
    }

    /** Lets the provider verify the established session. Returns the failure, or null. */
    public @Nullable Throwable refusal() {
      SSLSession session = engine().getSession();
      Option<Throwable> refusal =
          client
              ? provider.verifyClientSession(host, session)
              : provider.verifyServerSession(host, session);
      return refusal.isDefined() ? refusal.get() : null;
    }

    /**
     * Logs a handshake failure caused by a certificate. Each cause is logged once, because
     * connections are retried continually.
     */
    public void logHandshakeFailure(Throwable refusal) {
      String cause = String.valueOf(refusal.getMessage());
      if (!(provider instanceof SharedSecretTls) // a SecretProbe says more
          && isCertificateFailure(refusal)
          && loggedCauses.size() < MAX_LOGGED_CAUSES
          && loggedCauses.add(cause)) {
        LOG.warn(
            "a TLS handshake failed because a certificate was rejected: {}. All processes need"
                + " unexpired certificates from an authority that the others trust: check"
                + " pekko.remote.artery.ssl.",
            cause);
      }
    }

    /**
     * Checks the peer's certificate. It must be valid for the host of the given Artery address, or
     * for exactly the same hosts as the local certificate. Returns the reason for rejecting it, or
     * null if it is acceptable.
     */
    public @Nullable String objection(String process) {
      if (provider instanceof SharedSecretTls) {
        return null; // a secret does not tell its holders apart
      }
      SSLSession session = engine().getSession();
      try {
        CertificateNames other = names(session.getPeerCertificates());
        if (other.equals(names(session.getLocalCertificates()))) {
          logSharedCertificate(other);
          return null;
        }
        return other.include(hostOf(process))
            ? null
            : "its certificate is for " + other.hosts() + ", not for the host of " + process;
      } catch (SSLPeerUnverifiedException | CertificateParsingException invalid) {
        return "its certificate cannot be read: " + invalid.getMessage();
      }
    }
  }

  /**
   * Returns whether a certificate caused a handshake failure. The result is false for a timeout,
   * and for a peer that closes the connection during the handshake. Such a peer sends a plaintext
   * alert where encrypted data is expected, which appears as a padding error.
   */
  static boolean isCertificateFailure(Throwable refusal) {
    return refusal instanceof SSLPeerUnverifiedException
        || (refusal instanceof SSLHandshakeException
            && !(refusal instanceof SslHandshakeTimeoutException)
            && !(refusal.getCause() instanceof BadPaddingException));
  }

  private void logSharedCertificate(CertificateNames names) {
    if (hasLoggedSharedCertificate.compareAndSet(false, true)) {
      LOG.info(
          "this process and others share a certificate for {}, so any holder can impersonate"
              + " any of them. Use one certificate per host to prevent that.",
          names.hosts());
    }
  }

  private static CertificateNames names(Certificate @Nullable [] chain)
      throws CertificateParsingException {
    return chain != null && chain.length > 0 && chain[0] instanceof X509Certificate first
        ? CertificateNames.of(first)
        : new CertificateNames(Set.of());
  }

  /**
   * @param process as {@code pekko://system@host:port}
   */
  private static String hostOf(String process) {
    String host =
        process.substring(process.indexOf('@') + 1, Math.max(process.lastIndexOf(':'), 0));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }
}

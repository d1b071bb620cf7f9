package io.pekkoraft.transport.tls;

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
 * Protects connections with the keys of Artery: its provider of engines is asked as Artery asks it.
 * Both ends show a certificate, whatever Artery wants. Safe to use from any thread.
 */
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);
  private static final String TRANSPORT = "pekko.remote.artery.transport";
  private static final String PROVIDER = "pekko.remote.artery.ssl.ssl-engine-provider";

  private static final int MOST_TOLD = 10;

  private final SSLEngineProvider provider;
  private final Executor blocking;
  private final long patienceNanos;
  private final AtomicBoolean toldOfOne = new AtomicBoolean();
  private final Set<String> told = ConcurrentHashMap.newKeySet();

  /**
   * @param blocking where keys are read and used
   * @param patienceNanos how long both ends may take to agree
   */
  public Tls(SSLEngineProvider provider, Executor blocking, long patienceNanos) {
    this.provider = provider;
    this.blocking = blocking;
    this.patienceNanos = patienceNanos;
  }

  /**
   * The provider that Artery is configured with; null if it does not use TLS. Blocks.
   *
   * @throws IllegalStateException if its keys cannot be used, which Artery does not find at its
   *     start; says why
   */
  public static @Nullable SSLEngineProvider provider(ExtendedActorSystem system) {
    if (!system.settings().config().getString(TRANSPORT).equals("tls-tcp")) {
      return null;
    }
    try {
      SSLEngineProvider provider = configured(system);
      SSLEngine unused = provider.createServerSSLEngine("localhost", 0);
      return provider;
    } catch (RuntimeException unfit) {
      throw new IllegalStateException(
          "the stores of pekko.remote.artery.ssl cannot be used: " + rootMessage(unfit), unfit);
    }
  }

  static String rootMessage(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.toString() : cause.getMessage();
  }

  /** Begins to watch the certificate that the provider shows. Blocks. */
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

  /** The end of who connects to a host. Blocks. */
  public End client(String host, int port) {
    return new End(provider.createClientSSLEngine(host, port), host, true);
  }

  /** The end of who is connected to, listening at a host. Blocks. */
  public End server(String host, int port) {
    SSLEngine engine = provider.createServerSSLEngine(host, port);
    engine.setNeedClientAuth(true);
    return new End(engine, host, false);
  }

  /** One end of a connection. */
  public final class End extends SslHandler {
    private final String host;
    private final boolean client;

    private End(SSLEngine engine, String host, boolean client) {
      super(engine, false, blocking);
      this.host = host;
      this.client = client;
      setHandshakeTimeout(patienceNanos, TimeUnit.NANOSECONDS);
    }

    /** Why the provider refuses what both ends have agreed on; null if it does not. */
    public @Nullable Throwable refusal() {
      SSLSession session = engine().getSession();
      Option<Throwable> refusal =
          client
              ? provider.verifyClientSession(host, session)
              : provider.verifyServerSession(host, session);
      return refusal.isDefined() ? refusal.get() : null;
    }

    /** Both ends could not agree; told once for each cause, as it is tried again and again. */
    public void tellOfRefusal(Throwable refusal) {
      String cause = String.valueOf(refusal.getMessage());
      if (isForCertificate(refusal) && told.size() < MOST_TOLD && told.add(cause)) {
        LOG.warn(
            "a process is not let in, or does not let this one in, for its certificate: {}. All"
                + " need certificates that have not expired, of an authority that the others trust:"
                + " pekko.remote.artery.ssl.",
            cause);
      }
    }

    /**
     * Why the other end cannot be the process at this Artery address; null if it can. It shows a
     * certificate for its host, or the one that this process shows too.
     */
    public @Nullable String objection(String process) {
      SSLSession session = engine().getSession();
      try {
        CertificateNames other = names(session.getPeerCertificates());
        if (other.equals(names(session.getLocalCertificates()))) {
          tellOfOne(other);
          return null;
        }
        return other.include(hostOf(process))
            ? null
            : "its certificate is for " + other.hosts() + ", not for the host of " + process;
      } catch (SSLPeerUnverifiedException | CertificateParsingException unfit) {
        return "its certificate cannot be read: " + unfit.getMessage();
      }
    }
  }

  /**
   * A peer that stops, or is late, in the middle of it fails it too. One that stops says so in the
   * clear, where the other end awaits what is encrypted.
   */
  static boolean isForCertificate(Throwable refusal) {
    return refusal instanceof SSLPeerUnverifiedException
        || (refusal instanceof SSLHandshakeException
            && !(refusal instanceof SslHandshakeTimeoutException)
            && !(refusal.getCause() instanceof BadPaddingException));
  }

  private void tellOfOne(CertificateNames names) {
    if (toldOfOne.compareAndSet(false, true)) {
      LOG.info(
          "other processes show a certificate for {}, as this one does: any holder of it can say"
              + " that it is any of them. With one for each host they are told apart.",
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

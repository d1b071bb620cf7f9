package io.pekkoraft.transport.tls;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Mutual TLS 1.3 among the processes that know a {@link GroupSecret}. {@code
 * pekko-raft-secret.conf} names this class as Artery's provider.
 *
 * <h2>Why only holders of the secret get in</h2>
 *
 * <p>The handshake and the records are the JDK's TLS 1.3, unchanged. This class only decides which
 * public keys to trust, which RFC 8446, 4.4.2.4 leaves to the application.
 *
 * <ol>
 *   <li>Each actor system makes a P-256 key pair that never leaves its memory. Its certificate has
 *       a <i>tag</i> for each secret: HMAC-SHA256, keyed by the secret, of a fixed label and the
 *       encoded public key. That encoding includes the algorithm and the curve.
 *   <li>A peer is trusted if its first certificate has the right tag for the key in that same
 *       certificate. Nobody can make a tag for a new key, of whatever type, without the secret. So
 *       the key was made by a holder. Further certificates, dates and signatures are ignored.
 *   <li>CertificateVerify proves that the peer has the private key, and binds that proof to this
 *       handshake and to the peer's role (4.4.3). So a copied certificate is useless, and a relay
 *       learns no traffic key. Those keys come from (EC)DHE, so a secret that leaks later does not
 *       open recorded traffic.
 *   <li>Both ends check. A server requires a certificate, and aborts on an empty list (4.4.2.4).
 *       Only TLS 1.3 is enabled, which has no renegotiation, and the JDK has no early data.
 *   <li>A resumed handshake has no certificates (2.2), and skips the trust manager. Client engines
 *       get no host and port, so they never offer a ticket. But some JDKs accept the tickets of any
 *       other {@code SSLContext} in the JVM. So the established session's certificate is checked
 *       again. Artery and {@link Tls} call that check before they use the connection.
 *   <li>An actor system refuses its own key, so its connections cannot be reflected back to it.
 * </ol>
 *
 * <h2>What this does not give</h2>
 *
 * <ul>
 *   <li>Holders are not told apart: each can act as any other. Somebody on the network can lead a
 *       connection to another holder, which drops it, because the first message names the intended
 *       address.
 *   <li>Whoever connects sees a tag, and can test guesses offline. So the secret has to be random.
 *   <li>Nothing is secured unless {@link PlainText} is {@code REFUSE}. Without a secret, it counts
 *       as {@code SEND}, so that one configuration also serves a laptop. {@link OpenRemoting}
 *       guards those cases before Artery listens. No peer can cause a fallback to plain text.
 * </ul>
 */
public final class SharedSecretTls implements SSLEngineProvider {
  static final String PROTOCOL = "TLSv1.3";

  private static final Logger LOG = LoggerFactory.getLogger(SharedSecretTls.class);
  private static final Id ID = new Id();

  /** Lets Artery and the direct connections share one key, and one reading of the secret. */
  private static final class Id extends AbstractExtensionId<Credentials> {
    @Override
    public Credentials createExtension(ExtendedActorSystem system) {
      Config config = system.settings().config();
      try {
        OpenRemoting.check(config, System.getenv());
      } catch (IllegalStateException refused) {
        LOG.error("{}.", refused.getMessage()); // Pekko hides the message in a cause
        throw refused;
      }
      return Credentials.of(GroupSecret.read(config, System.getenv()), PlainText.of(config));
    }
  }

  private final Credentials credentials;

  /** Called by Pekko. */
  public SharedSecretTls(ActorSystem system) {
    credentials = ID.get(system);
  }

  SharedSecretTls(@Nullable GroupSecret secret, PlainText plainText) {
    credentials = Credentials.of(secret, plainText);
  }

  /**
   * Selects this provider if a secret is given, unless the configuration has selected TLS itself.
   *
   * @param config a resolved configuration
   */
  public static Config selectIfGiven(Config config, Map<String, String> environment) {
    return GroupSecret.isGiven(config, environment) && !Tls.isEnabled(config)
        ? ConfigFactory.parseResources(SharedSecretTls.class, "/pekko-raft-secret.conf")
            .withFallback(config)
        : config;
  }

  /** Returns whether the configuration names this provider. */
  public static boolean isSelected(Config config) {
    return Tls.isEnabled(config)
        && config.getString(Tls.PROVIDER).equals(SharedSecretTls.class.getName());
  }

  @Nullable GroupSecret secret() {
    return credentials.trust().secret;
  }

  PlainText plainText() {
    return credentials.plainText();
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    return plainText().isAccepted() ? new OptionalTlsEngine(engine(false)) : engine(false);
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    return plainText().isSent() ? new OptionalTlsEngine(engine(true)) : engine(true);
  }

  /** Returns an engine that speaks only TLS. */
  SSLEngine engine(boolean isClient) {
    SSLEngine engine = credentials.context().createSSLEngine();
    engine.setUseClientMode(isClient);
    engine.setEnabledProtocols(new String[] {PROTOCOL});
    engine.setNeedClientAuth(true);
    return engine;
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return verify(session, plainText().isSent());
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return verify(session, plainText().isAccepted());
  }

  private Option<Throwable> verify(SSLSession session, boolean mayBePlain) {
    try {
      if (!mayBePlain || session.getProtocol().equals(PROTOCOL)) {
        credentials.trust().check(session.getPeerCertificates());
      }
      return Option.empty();
    } catch (SSLPeerUnverifiedException | CertificateException refusal) {
      return Option.apply(refusal);
    }
  }

  private record Credentials(SSLContext context, Trust trust, PlainText plainText)
      implements Extension {

    static Credentials of(@Nullable GroupSecret secret, PlainText plainText) {
      try {
        KeyPair keys = SecretCertificate.newKeys();
        KeyStore store = KeyStore.getInstance("JKS"); // never stored; PKCS12 is slower
        store.load(null, null);
        if (secret != null) {
          Certificate own = SecretCertificate.create(keys, secret.tags(keys.getPublic()));
          store.setKeyEntry("own", keys.getPrivate(), new char[0], new Certificate[] {own});
        }
        KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
        managers.init(store, new char[0]);
        Trust trust = new Trust(secret, keys.getPublic());
        SSLContext context = SSLContext.getInstance(PROTOCOL);
        context.init(managers.getKeyManagers(), new TrustManager[] {trust}, null);
        return new Credentials(context, trust, secret == null ? PlainText.SEND : plainText);
      } catch (GeneralSecurityException | IOException unsupported) {
        throw new IllegalStateException(
            "this JVM cannot secure connections with a secret, which needs TLS 1.3 and elliptic"
                + " curves: "
                + unsupported,
            unsupported);
      }
    }
  }

  /** Extends the class to which the JDK adds no checks of its own, such as those of host names. */
  private static final class Trust extends X509ExtendedTrustManager {
    private final @Nullable GroupSecret secret;
    private final PublicKey own;

    Trust(@Nullable GroupSecret secret, PublicKey own) {
      this.secret = secret;
      this.own = own;
    }

    void check(Certificate[] chain) throws CertificateException {
      if (chain.length == 0 || !(chain[0] instanceof X509Certificate peer)) {
        throw new CertificateException("the other process has shown no certificate");
      }
      if (Arrays.equals(peer.getPublicKey().getEncoded(), own.getEncoded())) {
        throw new CertificateException("the connection leads back to this process");
      }
      boolean isHolder;
      try {
        isHolder = secret != null && SecretCertificate.isOf(secret, peer);
      } catch (GeneralSecurityException unsupported) {
        throw new CertificateException(unsupported);
      }
      if (!isHolder) {
        throw new CertificateException("the other process has another " + GroupSecret.VARIABLE);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}

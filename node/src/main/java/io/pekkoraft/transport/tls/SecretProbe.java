package io.pekkoraft.transport.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a process is silent because of its secret, which Artery does not tell. The
 * probe looks at the certificate at the process's Artery port, and never completes a handshake. The
 * result is not authenticated, so it is only fit for messages.
 */
public final class SecretProbe {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int REFUSAL_MILLIS = 1_000;

  /** How Artery opens its control stream. A port without TLS takes this without a complaint. */
  private static final byte[] ARTERY_HEADER = {'A', 'K', 'K', 'A', 1};

  private static final String MANUAL = " (docs/operations/secure.md)";

  private final @Nullable GroupSecret secret;
  private final boolean sendsTls;

  /**
   * @param own this process's provider, or null if it has no TLS
   */
  public SecretProbe(@Nullable SSLEngineProvider own) {
    secret = own instanceof SharedSecretTls tls ? tls.secret() : null;
    sendsTls = own != null && !Tls.plainText(own).isSent();
  }

  /** Returns a probe that compares other processes with this actor system. Blocks. */
  public static SecretProbe of(ActorSystem<?> system) {
    return new SecretProbe(Tls.provider((ExtendedActorSystem) system.classicSystem()));
  }

  /**
   * Returns what is wrong and what to do, in words that follow the name of the process. Returns an
   * empty string if nothing is wrong with its secret, or if it cannot be reached. Blocks.
   */
  public String mismatch(Address process) {
    String host = process.getHost().orElse("");
    int port = process.getPort().orElse(0);
    try {
      if (!sendsTls && !refusesPlainText(host, port)) {
        return "";
      }
      X509Certificate shown = certificate(host, port);
      // A process that is just ending closes connections too, but refuses the next one.
      return explain(shown == null ? certificate(host, port) : shown);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException unknown) {
      return "";
    }
  }

  private String explain(@Nullable X509Certificate shown) throws GeneralSecurityException {
    if (shown == null) {
      return sendsTls
          ? "does not answer with TLS: if it runs, it has no %s. Give it to all processes or to none%s"
              .formatted(GroupSecret.VARIABLE, MANUAL)
          : "";
    }
    if (SecretCertificate.tags(shown).isEmpty()) {
      return sendsTls && secret == null
          ? ""
          : "uses key stores, so this process needs the same TLS settings, and no secret" + MANUAL;
    }
    if (secret == null) {
      return "needs the group's secret, which this process does not have: set %s or %s%s"
          .formatted(GroupSecret.VARIABLE, GroupSecret.FILE_VARIABLE, MANUAL);
    }
    if (!SecretCertificate.isOf(secret, shown)) {
      return "has another secret: give all processes the same " + GroupSecret.VARIABLE + MANUAL;
    }
    return sendsTls
        ? ""
        : "refuses plain text, which this process sends: remove " + PlainText.VARIABLE + MANUAL;
  }

  private static boolean refusesPlainText(String host, int port) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
      socket.setSoTimeout(REFUSAL_MILLIS);
      try {
        socket.getOutputStream().write(ARTERY_HEADER);
        int unused = socket.getInputStream().read(); // an alert, or the end
        return true;
      } catch (SocketException reset) {
        return true;
      } catch (SocketTimeoutException open) {
        return false;
      }
    }
  }

  /** Returns the certificate at the port, or null if the process ends the connection before it. */
  private static @Nullable X509Certificate certificate(String host, int port)
      throws IOException, GeneralSecurityException {
    Observer observer = new Observer();
    SSLContext context = SSLContext.getInstance(SharedSecretTls.PROTOCOL);
    context.init(null, new TrustManager[] {observer}, null);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      try (SSLSocket tls =
          (SSLSocket) context.getSocketFactory().createSocket(socket, host, port, false)) {
        tls.startHandshake();
      } catch (SSLException | SocketException ended) {
        if (ended.getCause() instanceof SocketTimeoutException slow) {
          throw slow;
        }
      }
    }
    return observer.shown;
  }

  /** Notes the server's certificate, and trusts nobody. */
  private static final class Observer implements X509TrustManager {
    private @Nullable X509Certificate shown;

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      shown = chain[0];
      throw new CertificateException("only a probe");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("only a probe");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}

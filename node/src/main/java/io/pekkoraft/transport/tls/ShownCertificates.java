package io.pekkoraft.transport.tls;

import java.nio.ByteBuffer;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;

/**
 * Determines the certificates that an {@link SSLEngineProvider} presents to new connections, which
 * may differ from the files on disk. Providers have no method for that, so this class starts an
 * in-memory handshake between two engines. The handshake stops after the ClientHello, before any
 * certificate is validated.
 */
final class ShownCertificates {
  private ShownCertificates() {}

  /**
   * Returns the certificate chain, starting with the process's own certificate. Blocks.
   *
   * @throws SSLException if the provider has no private key with a certificate
   */
  static List<X509Certificate> of(SSLEngineProvider provider) throws SSLException {
    SSLEngine client = provider.createClientSSLEngine("localhost", 0);
    SSLEngine server = provider.createServerSSLEngine("localhost", 0);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    server.unwrap(
        hello.flip(), ByteBuffer.allocate(server.getSession().getApplicationBufferSize()));
    for (Runnable task = server.getDelegatedTask();
        task != null;
        task = server.getDelegatedTask()) {
      task.run();
    }
    SSLSession session = server.getHandshakeSession();
    Certificate[] chain = session == null ? null : session.getLocalCertificates();
    if (chain == null) {
      throw new SSLException("there is no private key with a certificate");
    }
    return Stream.of(chain).map(X509Certificate.class::cast).toList();
  }
}

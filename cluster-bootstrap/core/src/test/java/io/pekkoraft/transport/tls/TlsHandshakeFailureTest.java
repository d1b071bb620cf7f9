package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.pekkoraft.cluster.Certificates;
import java.nio.file.Path;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the accepting side of a connection reports a failed TLS handshake. */
@Tag("slow")
class TlsHandshakeFailureTest {
  @TempDir static Path directory;
  private static SSLContext here;
  private static SSLContext stranger;

  @BeforeAll
  static void create() throws Exception {
    Certificates certificates = new Certificates(directory);
    certificates.create("here", "ip:127.0.0.1");
    certificates.create("stranger", "ip:127.0.0.1");
    KeyStore trusted = certificates.keys("here");
    here = context(trusted, trusted);
    stranger = context(certificates.keys("stranger"), trusted);
  }

  private static SSLContext context(KeyStore own, KeyStore trusted) throws Exception {
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(own, Certificates.PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static EmbeddedChannel end(SSLContext context, boolean isClient) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(isClient);
    engine.setNeedClientAuth(!isClient);
    return new EmbeddedChannel(new SslHandler(engine));
  }

  /** Delivers all pending output of one channel to the other, which may reject it. */
  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      try {
        to.writeInbound(bytes);
      } catch (DecoderException failed) {
        assertThat(failed).hasCauseInstanceOf(SSLException.class);
        from.releaseOutbound(); // the receiver has closed
      }
    }
  }

  @Test
  void a_peer_that_closes_during_the_handshake_is_not_reported_as_a_certificate_failure() {
    EmbeddedChannel client = end(here, true);
    EmbeddedChannel server = end(here, false);
    Future<Channel> handshake = server.pipeline().get(SslHandler.class).handshakeFuture();
    deliver(client, server); // the server replies, and now expects encrypted data
    ChannelFuture unused = client.close();
    deliver(client, server);
    assertThat(Tls.isCertificateFailure(handshake.cause())).as("%s", handshake.cause()).isFalse();
  }

  @Test
  void a_peer_with_an_untrusted_certificate_is_reported() {
    EmbeddedChannel client = end(stranger, true);
    EmbeddedChannel server = end(here, false);
    Future<Channel> handshake = server.pipeline().get(SslHandler.class).handshakeFuture();
    deliver(client, server);
    deliver(server, client);
    deliver(client, server);
    assertThat(Tls.isCertificateFailure(handshake.cause())).as("%s", handshake.cause()).isTrue();
  }
}

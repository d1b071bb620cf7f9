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

/** What the end that is connected to makes of a connection on which both do not come to agree. */
@Tag("slow")
class TlsBrokenOffTest {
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

  /** Brings all that one end has said to the other one, which may fail at it. */
  private static void pass(EmbeddedChannel from, EmbeddedChannel to) {
    for (ByteBuf said = from.readOutbound(); said != null; said = from.readOutbound()) {
      try {
        to.writeInbound(said);
      } catch (DecoderException failed) {
        assertThat(failed).hasCauseInstanceOf(SSLException.class);
        from.releaseOutbound(); // the other one has closed
      }
    }
  }

  @Test
  void a_peer_that_ends_in_the_middle_is_not_reported_for_its_certificate() {
    EmbeddedChannel client = end(here, true);
    EmbeddedChannel server = end(here, false);
    Future<Channel> agreed = server.pipeline().get(SslHandler.class).handshakeFuture();
    pass(client, server); // who answers, and awaits what is encrypted from now on
    ChannelFuture unused = client.close();
    pass(client, server);
    assertThat(Tls.isForCertificate(agreed.cause())).as("%s", agreed.cause()).isFalse();
  }

  @Test
  void a_peer_with_an_untrusted_certificate_is_reported() {
    EmbeddedChannel client = end(stranger, true);
    EmbeddedChannel server = end(here, false);
    Future<Channel> agreed = server.pipeline().get(SslHandler.class).handshakeFuture();
    pass(client, server);
    pass(server, client);
    pass(client, server);
    assertThat(Tls.isForCertificate(agreed.cause())).as("%s", agreed.cause()).isTrue();
  }
}

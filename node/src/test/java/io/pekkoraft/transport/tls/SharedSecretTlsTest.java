package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs handshakes between two engines in memory. */
class SharedSecretTlsTest {
  private static final String OLD = GroupSecret.random();
  private static final String NEW = GroupSecret.random();

  private final SharedSecretTls member = holder(OLD);

  private static SharedSecretTls holder(String secrets) {
    return new SharedSecretTls(GroupSecret.parse(secrets, "the test"), PlainText.REFUSE);
  }

  private static SSLEngine client(SharedSecretTls tls) {
    return tls.createClientSSLEngine("localhost", 2551);
  }

  private static SSLEngine server(SharedSecretTls tls) {
    return tls.createServerSSLEngine("localhost", 2551);
  }

  /** Returns the number of bytes that the server has read as data. */
  private static int connect(SSLEngine client, SSLEngine server) throws SSLException {
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    ByteBuffer message = ByteBuffer.allocate(5);
    ByteBuffer read = ByteBuffer.allocate(1 << 16);
    for (int round = 0; round < 20; round++) {
      step(client, message, toServer, toClient, ByteBuffer.allocate(1 << 16));
      step(server, ByteBuffer.allocate(0), toClient, toServer, read);
    }
    return read.position();
  }

  private static void step(
      SSLEngine engine, ByteBuffer data, ByteBuffer out, ByteBuffer in, ByteBuffer read)
      throws SSLException {
    engine.wrap(data, out);
    if (in.position() > 0) {
      engine.unwrap(in.flip(), read);
      in.compact();
    }
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
  }

  /** Returns the TLS of a program that trusts everybody, and shows the given chain. */
  private static SSLContext stranger(PrivateKey key, Certificate... chain) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    if (chain.length > 0) {
      store.setKeyEntry("own", key, new char[0], chain);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    X509TrustManager everybody =
        new X509TrustManager() {
          @Override
          public void checkClientTrusted(X509Certificate[] shown, String type) {}

          @Override
          public void checkServerTrusted(X509Certificate[] shown, String type) {}

          @Override
          public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
          }
        };
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), new TrustManager[] {everybody}, null);
    return context;
  }

  private static SSLEngine engine(SSLContext context, boolean isClient) {
    SSLEngine engine = context.createSSLEngine("localhost", 2551);
    engine.setUseClientMode(isClient);
    engine.setNeedClientAuth(true);
    return engine;
  }

  private void assertRefusedInBothRoles(SSLContext stranger) {
    assertThatThrownBy(() -> connect(engine(stranger, true), server(member)))
        .isInstanceOf(SSLException.class);
    assertThatThrownBy(() -> connect(client(member), engine(stranger, false)))
        .isInstanceOf(SSLException.class);
  }

  private static X509Certificate certificateOfAHolder() throws SSLException {
    return ShownCertificates.of(holder(OLD)).get(0);
  }

  @Test
  void processes_with_any_secret_in_common_connect_with_tls_1_3() throws Exception {
    for (String secrets : List.of(OLD, OLD + "," + NEW, NEW + "," + OLD)) {
      SSLEngine server = server(member);
      assertThat(connect(client(holder(secrets)), server)).isEqualTo(5);
      assertThat(server.getSession().getProtocol()).isEqualTo("TLSv1.3");
      assertThat(member.verifyServerSession("localhost", server.getSession()).isEmpty()).isTrue();
      assertThat(connect(client(member), server(holder(secrets)))).isEqualTo(5);
    }
  }

  @Test
  void another_secret_is_refused_and_named() {
    assertThatThrownBy(() -> connect(client(holder(NEW)), server(member)))
        .hasMessageContaining("another PEKKO_RAFT_SECRET");
  }

  @Test
  void a_peer_without_a_certificate_is_refused() throws Exception {
    assertRefusedInBothRoles(stranger(SecretCertificate.newKeys().getPrivate()));
  }

  @Test
  void a_copied_certificate_is_useless_without_its_private_key() throws Exception {
    assertRefusedInBothRoles(
        stranger(SecretCertificate.newKeys().getPrivate(), certificateOfAHolder()));
  }

  @ParameterizedTest
  @CsvSource({"EC, 256", "EC, 384", "Ed25519, 255"})
  void copied_tags_do_not_vouch_for_another_key(String type, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
    generator.initialize(bits);
    KeyPair keys = generator.generateKeyPair();
    X509Certificate copied = certificateOfAHolder();
    KeyPair signed = new KeyPair(keys.getPublic(), SecretCertificate.newKeys().getPrivate());
    X509Certificate own = SecretCertificate.create(signed, SecretCertificate.tags(copied));
    assertRefusedInBothRoles(stranger(keys.getPrivate(), own, copied));
  }

  @Test
  void a_connection_that_leads_back_to_its_process_is_refused() {
    assertThatThrownBy(() -> connect(client(member), server(member)))
        .hasMessageContaining("leads back");
  }

  @ParameterizedTest
  @CsvSource({"TLSv1.3, true", "TLSv1.2, false"})
  void even_a_holder_needs_tls_1_3(String protocol, boolean connects) throws Exception {
    SSLEngine client = client(holder(OLD));
    client.setEnabledProtocols(new String[] {protocol});
    if (connects) {
      assertThat(connect(client, server(member))).isEqualTo(5);
    } else {
      assertThatThrownBy(() -> connect(client, server(member))).isInstanceOf(SSLException.class);
    }
  }

  /** A resumed handshake would give a member such a session, without asking its trust manager. */
  @ParameterizedTest
  @ValueSource(strings = {"ACCEPT", "REFUSE"})
  void a_session_that_was_established_under_another_secret_is_refused(PlainText step)
      throws Exception {
    SSLEngine client = client(holder(NEW));
    SSLEngine server = server(holder(NEW));
    assertThat(connect(client, server)).isEqualTo(5);
    SharedSecretTls other = new SharedSecretTls(GroupSecret.parse(OLD, "the test"), step);
    assertThat(other.verifyServerSession("localhost", server.getSession()).isDefined()).isTrue();
    assertThat(other.verifyClientSession("localhost", client.getSession()).isDefined()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"SEND, SEND", "SEND, ACCEPT", "ACCEPT, SEND", "REFUSE, ACCEPT"})
  void each_step_of_the_switch_works_beside_its_neighbours(PlainText from, PlainText to)
      throws Exception {
    GroupSecret secret = GroupSecret.parse(OLD, "the test");
    SSLEngine server = server(new SharedSecretTls(secret, to));
    assertThat(connect(client(new SharedSecretTls(secret, from)), server)).isEqualTo(5);
    assertThat(server.getSession().getProtocol()).isEqualTo(from.isSent() ? "NONE" : "TLSv1.3");
  }

  @Test
  void the_last_step_of_the_switch_refuses_plain_text() {
    SharedSecretTls plain = new SharedSecretTls(GroupSecret.parse(OLD, "test"), PlainText.SEND);
    assertThatThrownBy(() -> connect(client(plain), server(member)))
        .isInstanceOf(SSLException.class);
  }
}

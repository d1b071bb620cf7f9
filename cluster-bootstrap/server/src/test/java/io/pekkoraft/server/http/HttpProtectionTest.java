package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.admin.files.ReloadedValue;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.Certificates;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
public class HttpProtectionTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  @TempDir Path directory;

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "protected");

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private int serve(HttpProtection protection) {
    OneNode node = new OneNode();
    HttpApi api = new HttpApi(node, Materializer.matFromSystem(system), 1000, SOON, true);
    return HttpServer.bind(system, api, protection, "127.0.0.1", 0)
        .toCompletableFuture()
        .join()
        .localAddress()
        .getPort();
  }

  private Path file(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content);
  }

  private static int put(HttpClient client, String address, @Nullable String token)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(address + "/kv/k"))
            .PUT(HttpRequest.BodyPublishers.ofString("v"));
    if (token != null) {
      request.header("Authorization", "Bearer " + token);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  private static int get(HttpClient client, String address)
      throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/kv/k")).build();
    return client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  @Test
  void the_tools_send_the_configured_token() throws Exception {
    Path tokenFile = file("token", "sesame\r\n");
    String address = "127.0.0.1:" + serve(HttpProtection.of(tokenFile, null, null, null));
    byte[] value = {1};
    assertThat(new NodeClient(address, null).put("k", value).join().statusCode()).isEqualTo(401);
    assertThat(new NodeClient(address, tokenFile).put("k", value).join().statusCode())
        .isEqualTo(204);
  }

  @Test
  void reads_and_writes_need_the_current_token() throws Exception {
    Path tokenFile = file("token", "\ufeffsesame\r\n");
    String address = "http://127.0.0.1:" + serve(HttpProtection.of(tokenFile, null, null, null));
    HttpClient client = HttpClient.newHttpClient();
    assertThat(put(client, address, null)).isEqualTo(401);
    assertThat(put(client, address, "sesam")).isEqualTo(401);
    assertThat(put(client, address, "sesame")).isEqualTo(204);
    assertThat(get(client, address)).isEqualTo(401);

    file("token", "other");
    await(() -> put(client, address, "other") == 204);
    assertThat(put(client, address, "sesame")).isEqualTo(401);
  }

  @Test
  void a_reloaded_file_that_is_invalid_leaves_the_previous_value_in_use() throws IOException {
    Path file = file("number", "1");
    ReloadedValue<Integer> number =
        new ReloadedValue<>(List.of(file), all -> Integer.valueOf(all.get(0).text()));
    file("number", "");
    number.reload();
    assertThat(number.get()).isEqualTo(1);
    Files.delete(file);
    number.reload();
    assertThat(number.get()).isEqualTo(1);
    file("number", "2");
    number.reload();
    assertThat(number.get()).isEqualTo(2);
  }

  @Test
  void client_certificates_authenticate_requests_and_the_server_key_is_reloaded() throws Exception {
    KeyStore node = newKey("node");
    KeyStore worker = newKey("worker");
    Path certificate = file("node.crt", certificate(node));
    Path key = file("node.key", key(node));
    Path authorities = file("clients.crt", "Those of our workers:\n" + certificate(worker));
    String address =
        "https://127.0.0.1:" + serve(HttpProtection.of(null, certificate, key, authorities));
    assertThat(get(client(node, null), address)).isEqualTo(401);
    assertThat(get(client(node, worker), address)).isEqualTo(404);
    assertThat(put(client(node, null), address, null)).isEqualTo(401);
    assertThat(put(client(node, worker), address, null)).isEqualTo(204);

    KeyStore next = newKey("next");
    assertThatThrownBy(() -> get(client(next, null), address)).isInstanceOf(IOException.class);
    file("node.key", key(next)); // the key and the certificate briefly do not match
    assertThatThrownBy(() -> HttpProtection.of(null, certificate, key, authorities))
        .hasMessageContaining("the key does not match the first certificate");
    file("node.crt", certificate(next));
    await(() -> get(client(next, worker), address) == 200);
  }

  @Test
  void invalid_token_and_certificate_files_are_refused_at_startup() throws Exception {
    Path empty = file("empty", "\n");
    assertThatThrownBy(() -> HttpProtection.of(empty, null, null, null))
        .hasMessageContaining("a token must be one line");
    assertThatThrownBy(() -> HttpProtection.of(null, empty, null, null))
        .hasMessageContaining("set together");
    assertThatThrownBy(() -> HttpProtection.of(null, empty, empty, null))
        .hasMessageContaining(empty.toString());
    assertThatThrownBy(() -> HttpProtection.of(directory.resolve("none"), null, null, null))
        .hasMessageContaining("none");
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the change takes effect")
        .atMost(SOON)
        .ignoreExceptionsMatching(thrown -> thrown instanceof Exception)
        .until(condition);
  }

  // --- keys

  /** Creates a key store with one entry, whose alias is {@code key}. */
  private KeyStore newKey(String name)
      throws IOException, InterruptedException, GeneralSecurityException {
    Certificates certificates = new Certificates(Files.createDirectory(directory.resolve(name)));
    certificates.create("key", "IP:127.0.0.1");
    return certificates.keys("key");
  }

  public static String certificate(KeyStore keys) throws GeneralSecurityException {
    return pem("CERTIFICATE", keys.getCertificate("key").getEncoded());
  }

  public static String key(KeyStore keys) throws GeneralSecurityException {
    return pem("PRIVATE KEY", keys.getKey("key", Certificates.PASSWORD.toCharArray()).getEncoded());
  }

  private static String pem(String what, byte[] content) {
    String text = Base64.getMimeEncoder(64, "\n".getBytes(US_ASCII)).encodeToString(content);
    return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
  }

  /** Returns a client that trusts one certificate, and optionally presents its own. */
  private static HttpClient client(KeyStore trusted, @Nullable KeyStore own)
      throws GeneralSecurityException, IOException {
    KeyStore authorities = KeyStore.getInstance("PKCS12");
    authorities.load(null, null);
    authorities.setCertificateEntry("node", trusted.getCertificate("key"));
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, Certificates.PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(own == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(context).build();
  }
}

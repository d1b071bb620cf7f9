package io.pekkoraft.server.http.security;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.admin.files.PemFiles;
import io.pekkoraft.admin.files.TokenFile;
import io.pekkoraft.cluster.Certificates;
import io.pekkoraft.server.http.HttpProtectionTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading token and PEM files in the forms that editors and tools produce. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SecretFilesTest {
  private Path directory = Path.of("");
  private String certificate = "";
  private String key = "";

  @BeforeAll
  void createKey(@TempDir Path temporary) throws Exception {
    directory = temporary;
    Certificates certificates = new Certificates(directory);
    certificates.create("key", "IP:127.0.0.1");
    certificate = HttpProtectionTest.certificate(certificates.keys("key"));
    key = HttpProtectionTest.key(certificates.keys("key"));
  }

  private Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private HttpProtection tls(String chain, String privateKey, String authorities)
      throws IOException {
    return HttpProtection.of(
        null, file("c.pem", chain), file("k.pem", privateKey), file("a.pem", authorities));
  }

  @Test
  void pem_files_may_have_byte_order_marks_any_line_endings_and_extra_text() throws IOException {
    List<Function<String, String>> forms =
        List.of(
            pem -> "\ufeff" + pem,
            pem -> pem.replace("\n", "\r\n"),
            pem -> pem.replace("\n", "\r"),
            pem -> "Bag Attributes\n  friendlyName: Gr\u00f6\u00dfe\n" + pem.indent(4).strip(),
            pem -> certificate + "\ufeff" + key,
            pem -> key.strip() + certificate);
    for (Function<String, String> form : forms) {
      assertThat(
              tls(form.apply(certificate), form.apply(key), form.apply(certificate)).certificates())
          .extracting(one -> one.getSubjectX500Principal().getName())
          .containsExactly("CN=key");
    }
  }

  @Test
  void the_error_for_a_binary_certificate_says_how_to_convert_it() throws IOException {
    Path binary =
        Files.write(
            directory.resolve("c.der"),
            Base64.getMimeDecoder().decode(certificate.replaceAll("-----.*-----", "")));
    assertThatThrownBy(() -> HttpProtection.of(null, binary, file("k.pem", key), null))
        .hasMessageContainingAll("c.der has no certificate", "openssl x509 -inform der");
  }

  @Test
  void an_error_names_only_the_faulty_file_and_does_not_quote_the_key() {
    String secret = key.lines().toList().get(1);
    Map<String, String> keys =
        Map.of(
            certificate,
            "has no private key",
            key + key,
            "has 2 private keys",
            key.substring(0, key.indexOf("-----END")),
            "is cut off",
            key.replace(secret, secret.substring(8)),
            "damaged",
            key.replace("PRIVATE", "ENCRYPTED PRIVATE"),
            "with a password",
            key.replace("PRIVATE", "EC PRIVATE"),
            "openssl pkcs8");
    keys.forEach((text, fault) ->
        assertThatThrownBy(() -> tls(certificate, text, certificate))
            .hasMessageContainingAll("k.pem", fault)
            .hasMessageNotContainingAny("c.pem", "a.pem", secret.substring(8, 24))
            .hasNoCause());
    assertThatThrownBy(() -> tls(key, key, certificate))
        .hasMessageContaining("c.pem has no certificate")
        .hasMessageNotContainingAny("k.pem", "a.pem");
    assertThatThrownBy(() -> tls(certificate, key, certificate.replace("MII", "MI!")))
        .hasMessageContaining("a.pem is damaged")
        .hasMessageNotContainingAny("k.pem", "c.pem");
  }

  @Test
  void a_valid_token_is_read_and_an_invalid_one_is_refused_without_being_printed()
      throws IOException {
    assertThat(TokenFile.read(file("token", "\ufeff sesame\r\n\r\n"))).isEqualTo("sesame");
    for (String text : List.of("sesame\n# rotated in May", "Bearer sesame", "sesame\u00a0x", "")) {
      assertThatThrownBy(() -> TokenFile.read(file("token", text)))
          .hasMessageContainingAll(directory.resolve("token").toString(), "one line of ASCII")
          .hasMessageNotContaining("sesame");
    }
    Path wide = Files.writeString(directory.resolve("token"), "sesame", UTF_16);
    assertThatThrownBy(() -> TokenFile.read(wide)).hasMessageContaining("save it as UTF-8");
  }

  @Test
  void a_secret_in_place_of_a_file_name_is_not_printed() {
    assertThatThrownBy(() -> TokenFile.read(Path.of("9f86d081884c7d659a2feaa0")))
        .hasMessageContaining("looks like a secret")
        .hasMessageNotContaining("884c7d65");
    assertThatThrownBy(() -> PemFiles.context(file("c.pem", certificate), Path.of(key), null))
        .hasMessageContaining("looks like a secret")
        .hasMessageNotContaining("PRIVATE");
    for (String token :
        List.of(
            "sesame", "open-sesame!", "eyJhbGci.eyJzdWIi.sesame", "/sesame+Qx/9w==", "/sesame")) {
      assertThatThrownBy(() -> TokenFile.read(Path.of(token))).hasMessageNotContaining("sesa");
    }
  }

  @Test
  void a_missing_file_is_named_if_its_name_looks_like_a_path() {
    for (String name :
        List.of("/missing/secrets/token", "./token", "node.pem", directory + "/Token1")) {
      assertThatThrownBy(() -> TokenFile.read(Path.of(name)))
          .hasMessage("the file " + name + " does not exist");
    }
  }
}

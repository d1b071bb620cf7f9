package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A mistake in the security settings must prevent the node from starting. It must never leave the
 * node running unprotected.
 */
@Tag("slow")
class ProtectionSettingsTest {
  private static final String NODE =
      "pekko-raft.node { id = a, data-dir = /srv/a, members = [{ id = a, host = a, port = 2551 }]"
          + " }\n";
  private static final String TOKEN = "pekko-raft.node.http.token-file = TOKEN\n";

  @TempDir Path directory;

  private String load(String text, Map<String, String> environment) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "sesame");
    Path file = directory.resolve("node.conf");
    Files.writeString(file, NODE + text.replace("TOKEN", "\"" + token + "\""));
    return ConfigurationLoader.load(file, environment).http().protection().describe();
  }

  @Test
  void the_log_message_describes_the_access_rules() throws IOException {
    assertThat(load("", Map.of())).startsWith("reads and writes are open");
    assertThat(load(TOKEN, Map.of())).startsWith("reads are open; writes need the token");
    assertThat(load(TOKEN, Map.of("PEKKO_RAFT_HTTP_PROTECT_READS", "true")))
        .startsWith("reads and writes need the token");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "\"\""})
  void an_empty_variable_does_not_switch_the_token_off(String value) throws IOException {
    Map<String, String> empty = Map.of("PEKKO_RAFT_HTTP_TOKEN_FILE", value);
    assertThatThrownBy(() -> load(TOKEN, empty))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("PEKKO_RAFT_HTTP_TOKEN_FILE", "would switch it off");
    assertThat(load("", empty)).startsWith("reads and writes are open");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http { token-file = TOKEN }",
        "token-file = TOKEN",
        "node.http.token-file = TOKEN",
        "pekko.http.token-file = TOKEN",
        "pekko.http.server.token-file = TOKEN",
        "pekko_raft.node.http.token-file = TOKEN",
        "tls { client-authorities = TOKEN }",
        "http.protect-reads = on"
      })
  void a_security_setting_in_the_wrong_block_is_refused(String text) {
    assertThatThrownBy(() -> load(text, Map.of()))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("node.conf: 2", "Move it to pekko-raft.node.http.");
  }

  @Test
  void a_token_in_the_wrong_block_is_refused_even_if_the_right_block_has_an_empty_value() {
    String misplaced = "http { token-file = TOKEN }\n";
    assertThatThrownBy(() -> load(misplaced, Map.of("PEKKO_RAFT_HTTP_TOKEN_FILE", "")))
        .hasMessageContaining("Move it to");
    assertThatThrownBy(() -> load(misplaced + TOKEN.replace("TOKEN", "\"\""), Map.of()))
        .hasMessageContaining("Move it to");
  }

  @Test
  void unrelated_settings_and_substitutions_are_accepted() throws IOException {
    assertThat(load("vault.token-file = TOKEN", Map.of())).startsWith("reads and writes are open");
    assertThat(load("token-file = TOKEN\n" + TOKEN.replace("TOKEN", "${token-file}"), Map.of()))
        .contains("writes need the token");
  }

  @Test
  void protect_reads_without_a_token_file_is_refused_and_so_is_a_wildcard_origin() {
    assertThatThrownBy(() -> load("pekko-raft.node.http.protect-reads = on", Map.of()))
        .hasMessageContaining("protect-reads needs token-file");
    assertThatThrownBy(() -> load("pekko-raft.node.http.allowed-origins = [\"*\"]", Map.of()))
        .hasMessageContaining("without a path or a wildcard");
  }

  @Test
  void the_error_for_a_malformed_file_does_not_reveal_a_password() throws IOException {
    assertThatThrownBy(() -> load("key-store-password = open:sesame@x", Map.of()))
        .hasMessageContaining("line 2")
        .hasMessageNotContainingAny("open", "sesame", "@");
    Path file = directory.resolve("saved.conf");
    Files.writeString(file, "key-store-password = sesame\u00e4", ISO_8859_1);
    assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of()))
        .hasMessageContaining("line 1")
        .hasMessageNotContaining("sesame");
    Files.writeString(file, "sesame\n");
    assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of()))
        .hasMessageNotContaining("sesame");
  }
}

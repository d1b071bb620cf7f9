package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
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
    return configuration(text, environment).http().protection().describe();
  }

  private ServerConfiguration configuration(String text, Map<String, String> environment)
      throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "sesame");
    Path file = directory.resolve("node.conf");
    Files.writeString(file, NODE + text.replace("TOKEN", "\"" + token + "\""));
    return ConfigurationLoader.load(file, environment);
  }

  @Test
  void the_log_message_describes_the_access_rules() throws IOException {
    assertThat(load("", Map.of())).startsWith("reads and writes are open");
    assertThat(load(TOKEN, Map.of())).startsWith("reads, writes and administration need the token");
    assertThat(load(TOKEN, Map.of("PEKKO_RAFT_HTTP_PROTECT_READS", "false")))
        .startsWith("reads are open; writes and administration need the token");
  }

  /** Checks the address of a configuration, without listening at it. */
  private void check(String host, String text) throws IOException {
    Map<String, String> variables = Map.of("PEKKO_RAFT_HTTP_HOST", host);
    ProtectionSettings.refuseOpen(configuration(text, variables));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1", "[fd00::1]"})
  void an_address_that_others_can_reach_needs_credentials_or_a_trusted_network(String host)
      throws IOException {
    assertThatThrownBy(() -> check(host, ""))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll(host, "http.token-file", "pekko-raft.trust-network = on");
    check(host, TOKEN);
    check(host, "pekko-raft.trust-network = on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.0.2", "localhost", "::1", "[::1]"})
  void a_loopback_address_needs_no_credentials(String host) {
    assertThatCode(() -> check(host, "")).doesNotThrowAnyException();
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
        "tls { client-authorities = TOKEN }"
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
        .contains("need the token");
  }

  @Test
  void a_wildcard_is_refused_as_a_host_and_as_an_origin() {
    assertThatThrownBy(() -> load("pekko-raft.node.http.allowed-hosts = [\"*\"]", Map.of()))
        .hasMessageContaining("without a scheme, a port or a wildcard");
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

package io.pekkoraft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.limits.HeapShares;
import io.pekkoraft.server.http.limits.KeySettings;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ConfigurationLoaderTest {
  private static final String GOOD =
      """
      pekko-raft.node {
        id = a
        data-dir = /var/lib/raft
        members = [
          { id = a, host = "127.0.0.1", port = 2551, http-port = 8081 }
          { id = b, host = "127.0.0.1", port = 2552 }
        ]
      }
      """;

  @TempDir Path temporary;

  @Test
  void a_file_alone_configures_a_node() throws IOException {
    ServerConfiguration configuration = load(GOOD, Map.of());
    assertThat(configuration.self().id()).isEqualTo(NodeId.of("a"));
    assertThat(configuration.http().port()).isEqualTo(8081);
    assertThat(configuration.node().members().get(1).hostAndPort()).isEqualTo("127.0.0.1:2552");
    assertThat(configuration.httpAddresses())
        .containsOnly(Map.entry(NodeId.of("a"), "127.0.0.1:8081"));
    assertThat(configuration.dataDirectory()).isEqualTo(Path.of("/var/lib/raft"));
    assertThat(configuration.all().getInt("pekko.remote.artery.canonical.port")).isEqualTo(2551);
  }

  @ParameterizedTest
  @CsvSource({
    "request-timeout = 5s, PT10M",
    "request-timeout = 1h, PT10M",
    "'request-timeout = 1s, keep-idempotency-keys = 1s', PT1S",
    "keep-idempotency-keys = 365d, P365D"
  })
  void idempotency_keys_get_the_configured_lifetime_and_a_share_of_the_heap(
      String http, Duration keptFor) throws IOException {
    assertThat(load(GOOD + "pekko-raft.node.http { " + http + " }", Map.of()).keys())
        .isEqualTo(new KeySettings(HeapShares.ofThisProcess().idempotencyKeyBytes(), keptFor));
  }

  @Test
  void the_environment_alone_configures_a_node_and_overrides_the_file() throws IOException {
    Map<String, String> environment = new HashMap<>();
    environment.put("PEKKO_RAFT_NODE_ID", "c");
    environment.put("PEKKO_RAFT_DATA_DIR", "here");
    environment.put(
        "PEKKO_RAFT_MEMBERS",
        "c@10.0.0.3:2551/8083, d@[::1]:2552, w@h:1/8085/witness , x@h:2/witness");
    ServerConfiguration configuration = ConfigurationLoader.load(null, environment);
    assertThat(configuration.node().members().get(1).hostAndPort()).isEqualTo("[::1]:2552");
    assertThat(configuration.http().port()).isEqualTo(8083);
    assertThat(configuration.node().members())
        .extracting(ListedMember::witness)
        .containsExactly(false, false, true, true);
    assertThat(configuration.httpAddresses()).containsEntry(NodeId.of("w"), "h:8085");
    assertThat(load(GOOD, Map.of("PEKKO_RAFT_NODE_ID", "b")).self().port()).isEqualTo(2552);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          id = a               | id = ""                        | pekko-raft.node.id is not set
          id = a               | id = "a b"                     | pekko-raft.node.id is 'a b'
          id = a               | id = x                         | 'x', which is not one of pekko-raft.node.members = [a, b]
          id = a               | id = x, unlisted = client      | The server is always a member
          id = a               | id = [1]                       | pekko-raft.node.id
          data-dir = /var/lib/raft | #                          | pekko-raft.node.data-dir is not set
          data-dir = /var      | datadir = /x, data-dir = /var  | unknown key pekko-raft.node.datadir
          port = 2551          | port = high                    | port
          port = 2551          | port = 70000                   | port is 70000
          port = 2552          | port = 2551                    | same address
          http-port = 8081     | htpp-port = 8081               | unknown key 'htpp-port'
          id = b               | id = a                         | 'a' is listed twice
          "127.0.0.1", port = 2552 | "two words", port = 2552   | is not a host
          pekko-raft.node {    | pekko-raft.max-command-bytes = 64 KiB\\npekko-raft.node { max-value-bytes = 64 KiB | need commands of 66052, and pekko-raft.max-command-bytes allows 65536
          id = a               | id = a, max-value-bytes = 2MiB | pekko-raft.node.max-value-bytes is 2097152 bytes, must be from 1 to 1048576
          id = a               | id = a, http.keep-idempotency-keys = 0s | keep-idempotency-keys is 0 milliseconds, must be from 1 second to 365 days
          id = a               | id = a, http.keep-idempotency-keys = -1m | must be from 1 second
          id = a               | id = a, http.keep-idempotency-keys = 600 | is 600 milliseconds, must be from
          id = a               | id = a, http.keep-idempotency-keys = 366d | is 366 days, must be from
          id = a               | id = a, http.keep-idempotency-keys = forever | keep-idempotency-keys
          id = a               | id = a, http.keep-idempotency-keys = 4s | at least pekko-raft.node.http.request-timeout, which is 5 seconds
          pekko-raft.node {    | pekko-raft.idempotency-table-bytes = 1048575\\npekko-raft.node { | is 1048575 bytes; it must be from 1 MiB to 1 GiB
          pekko-raft.node {    | pekko-raft.idempotency-table-bytes = 1025 MiB\\npekko-raft.node { | it must be from 1 MiB to 1 GiB
          id = a               | id = a, http.port = 99999      | port is 99999
          id = a               | id = a, http.request-timeout = soon | request-timeout
          pekko-raft.node {    | pekko-raft.election-timeout = 10 ms\\npekko-raft.node { | pekko-raft.election-timeout is 10 ms
          pekko-raft.node {    | pekko-raft.election-timout = 1 s\\npekko-raft.node {   | unknown key pekko-raft.election-timout
          pekko-raft.node {    | pekko-raft.node {{             | configuration:
          """)
  void an_invalid_setting_gives_one_message_that_names_the_setting(
      String good, String bad, String message) {
    String text =
        GOOD.replaceFirst(Pattern.quote(good), Matcher.quoteReplacement(bad.replace("\\n", "\n")));
    assertThat(text).isNotEqualTo(GOOD);
    assertThatThrownBy(() -> load(text, Map.of()))
        .isInstanceOfSatisfying(
            OperatorException.class,
            mistake -> assertThat(mistake.exitCode()).isEqualTo(OperatorException.CONFIGURATION))
        .hasMessageContaining(message)
        .hasNoCause();
  }

  @Test
  void the_error_names_a_missing_file_or_a_malformed_member_list() {
    assertThatThrownBy(() -> ConfigurationLoader.load(temporary.resolve("none.conf"), Map.of()))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("none.conf does not exist");
    assertThatThrownBy(() -> ConfigurationLoader.load(null, Map.of("PEKKO_RAFT_MEMBERS", "a:2551")))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("PEKKO_RAFT_MEMBERS")
        .hasMessageContaining("'a:2551'");
  }

  @Test
  void a_byte_order_mark_and_crlf_are_accepted_but_encodings_other_than_utf_8_are_rejected()
      throws IOException {
    String text = GOOD.replace("/var/lib/raft", "/var/lib/Größe").replace("\n", "\r\n");
    assertThat(load("\uFEFF" + text, Map.of()).dataDirectory())
        .isEqualTo(Path.of("/var/lib/Größe"));
    Path file = temporary.resolve("saved.conf");
    Files.write(file, text.getBytes(Charset.forName("windows-1252")));
    assertRefused(
        file, "saved.conf is not saved as UTF-8: see line 3, after 'data-dir = /var/lib/Gr'");
    Files.write(file, text.getBytes(StandardCharsets.UTF_16));
    assertRefused(file, "saved.conf is saved as UTF-16; save it as UTF-8");
    Files.write(file, text.getBytes(Charset.forName("windows-1252")));
    Path including = temporary.resolve("including.conf");
    Files.writeString(including, "include \"saved.conf\"");
    assertRefused(including, "saved.conf is not saved as UTF-8");
  }

  @Test
  void a_file_that_is_too_large_or_too_deep_is_rejected_also_if_it_is_included()
      throws IOException {
    Path file = temporary.resolve("odd.conf");
    Path including = Files.writeString(temporary.resolve("including.conf"), "include \"odd\"");
    Files.write(file, new byte[(1 << 20) + 1]);
    assertRefused(file, "odd.conf has more than 1048576 bytes");
    assertRefused(including, "odd.conf has more than 1048576 bytes");
    for (int levels : new int[] {101, 50_000}) {
      Files.writeString(file, "x " + "{ a ".repeat(levels) + "= 1" + " }".repeat(levels));
      assertRefused(file, "is nested more than 100 levels deep");
      assertRefused(including, "is nested more than 100 levels deep");
    }
  }

  @Test
  void a_shared_configuration_file_can_be_included() throws IOException {
    String shared = Page.of("docs/node.md").blocks("hocon").get(0);
    Path token = Files.writeString(temporary.resolve("token"), "0123456789abcdef".repeat(4));
    Files.writeString(
        temporary.resolve("all.conf"),
        shared.replace("/run/secrets/raft-token", "\"" + token + "\""));
    Path own = temporary.resolve("b.conf");
    Files.writeString(own, "include \"all.conf\"\npekko-raft.node { id = b, data-dir = /srv/b }");
    ServerConfiguration configuration = ConfigurationLoader.load(own, Map.of());
    assertThat(configuration.self().host()).isEqualTo("10.0.0.2");
    assertThat(configuration.dataDirectory()).isEqualTo(Path.of("/srv/b"));
  }

  private static void assertRefused(Path file, String message) {
    assertThatThrownBy(() -> ConfigurationLoader.load(file, Map.of()))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining(message);
  }

  @Test
  void quotes_and_whitespace_around_the_value_of_a_variable_are_stripped() throws IOException {
    String quoted = "\"/srv/raft data\"";
    assertThat(load(GOOD, Map.of("PEKKO_RAFT_DATA_DIR", quoted)).dataDirectory())
        .isEqualTo(Path.of("/srv/raft data"));
    assertThat(load(GOOD, Map.of("PEKKO_RAFT_NODE_ID", " 'b' ")).self().port()).isEqualTo(2552);
    Path blank = Files.createDirectory(temporary.resolve("ends with a blank "));
    assertThat(load(GOOD, Map.of("PEKKO_RAFT_DATA_DIR", blank.toString())).dataDirectory())
        .isEqualTo(blank);
    assertThatThrownBy(() -> load(GOOD, Map.of("PEKKO_RAFT_DATA_DIR", "~/raft")))
        .hasMessageContaining("write the whole path");
    assertThatThrownBy(() -> load(GOOD, Map.of("PEKKO_RAFT_DATA_DIR", "\u201c/srv/raft\u201d")))
        .hasMessageContaining("pekko-raft.node.data-dir is '\u201c/srv/raft\u201d'")
        .hasMessageContaining("write \" instead");
  }

  @Test
  void a_misspelt_variable_is_rejected_and_unrelated_variables_are_ignored() throws IOException {
    assertThatThrownBy(() -> load(GOOD, Map.of("PEKKO_RAFT_DATADIR", "/srv/raft")))
        .isInstanceOf(OperatorException.class)
        .hasMessage(
            "unknown variable PEKKO_RAFT_DATADIR in the environment; did you mean"
                + " PEKKO_RAFT_DATA_DIR?");
    Map<String, String> services =
        Map.of(
            "PEKKO_RAFT_SERVICE_HOST", "10.0.0.7",
            "PEKKO_RAFT_HTTP_PORT", "tcp://10.0.0.8:80",
            "PEKKO_RAFT_HTTP_PORT_80_TCP_ADDR", "10.0.0.8",
            "PEKKO_RAFT_IMAGE_VERSION", "7");
    assertThat(load(GOOD, services).http().port()).isEqualTo(8081);
  }

  private ServerConfiguration load(String text, Map<String, String> environment)
      throws IOException {
    Path file = temporary.resolve("node.conf");
    Files.writeString(file, text);
    return ConfigurationLoader.load(file, environment);
  }
}

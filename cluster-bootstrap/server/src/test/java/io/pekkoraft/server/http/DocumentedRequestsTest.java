package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the curl examples of the documentation. */
class DocumentedRequestsTest {
  private static final String LINE = "(?m)^curl .*";

  private final ActorTestKit kit = ActorTestKit.create();
  private final OneNode node = new OneNode();
  private final Curl curl = new Curl(node, Materializer.matFromSystem(kit.system()));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void the_structure_examples_give_the_documented_responses() throws IOException {
    List<String> lines = Page.of("docs/structures-http.md").find(LINE);
    assertThat(lines).hasSizeGreaterThan(12);
    lines.forEach(curl::type);
  }

  @Test
  void the_server_examples_write_keys_and_change_the_members() throws IOException {
    List<Member> members =
        Stream.of("a", "b", "c", "d")
            .map(id -> new Member(NodeId.of(id), 1, "pekko://s@h"))
            .toList();
    node.members = new Configuration(members.subList(0, 3), members.subList(3, 4));
    node.state.useVersion(node.state.newestVersion());
    Page page = Page.of("docs/node.md");
    String pairs = "'" + String.join("\n", page.find("`(\\{\"key\".*?\\})`")) + "'";
    for (String line : page.find(LINE)) {
      curl.type(
          line.replaceFirst(" +# .*", "")
              .replace("@pairs.jsonl", pairs)
              .replace("-H \"$ADMIN\"", Curl.ADMIN));
    }
    curl.type("curl /kv/greeting  # 200 hello");
    curl.type("curl /kv/order  # 200 paid");
    assertThat(node.members.isSameAs(new Configuration(members.subList(0, 2)))).isTrue();
  }

  @Test
  void a_command_that_cannot_be_applied_is_shown_and_skipped() throws IOException {
    node.stopped = new StoppedApplying(17, 0x89abcdef01234567L, "no code for 99", "skip it");
    List<String> lines = Page.of("docs/operations/poisoned-command.md").find(LINE);
    String skip = lines.get(1);
    assertThat(curl.type(lines.get(0))).contains(skip.substring(skip.indexOf("/skip")));
    curl.type(skip.replace("-H \"Authorization: Bearer $(cat data/a/http-token)\"", Curl.ADMIN));
  }
}

package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that HTTP requests still get the responses that earlier releases gave. Each line of a
 * release's {@code requests.txt} has a request, then {@code #}, then the status, headers and JSON
 * fields of the response. Responses may gain headers and fields.
 */
class OfferedRoutesTest {
  private static final Pattern FIELD = Pattern.compile("\"outcome\":\"\\w+\"|\"\\w+\":");

  /** Matches the requests that need a token even if no credentials are configured. */
  private static final Pattern ADMINISTRATION =
      Pattern.compile(" /(record|snapshot|backup|skip|transfer)| -[dX] .* /members");

  private final ActorTestKit kit = ActorTestKit.create();
  private final OneNode node = new OneNode();
  private final Curl curl = new Curl(node, Materializer.matFromSystem(kit.system()));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void giveTheNodeMembersAndABackup() {
    List<Member> members =
        Stream.of("a", "b", "c", "d")
            .map(id -> new Member(NodeId.of(id), 1, "pekko://s@h"))
            .toList();
    node.members = new Configuration(members.subList(0, 3), members.subList(3, 4));
    node.backup = new byte[] {1};
    node.state.useVersion(node.state.newestVersion());
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void each_request_gets_the_status_headers_and_fields_that_the_release_gave(Release release)
      throws IOException {
    List<String> lines = Files.readAllLines(release.baselines().resolve("requests.txt"));
    assertThat(lines).hasSizeGreaterThan(40);
    for (String line : lines) {
      String[] parts = line.split(" +# ", 2);
      assertThat(shape(ask(parts[0]))).as(line).contains(parts[1].split(" ", -1));
    }
  }

  /** Records the answers of a new release. The argument is a file with one request on each line. */
  public static void main(String[] arguments) throws IOException {
    OfferedRoutesTest test = new OfferedRoutesTest();
    try {
      test.giveTheNodeMembersAndABackup();
      List<String> lines = new ArrayList<>();
      for (String line : Files.readAllLines(Path.of(arguments[0]))) {
        String request = line.split(" +# ", 2)[0];
        lines.add(request + "  # " + String.join(" ", test.shape(test.ask(request))));
      }
      Files.write(Path.of(arguments[0]), lines);
    } finally {
      test.stop();
    }
  }

  private HttpResponse ask(String request) {
    node.stopped =
        request.contains("/skip") ? new StoppedApplying(17, 0x89abcdef01234567L, "a", "b") : null;
    boolean administers = ADMINISTRATION.matcher(request).find();
    return curl.ask(administers ? Curl.ADMIN + " " + request : request).join();
  }

  private Set<String> shape(HttpResponse response) {
    Set<String> shape = new LinkedHashSet<>();
    shape.add(Integer.toString(response.status().intValue()));
    response.getHeaders().forEach(header -> shape.add(header.name()));
    FIELD.matcher(curl.begin(response)).results().forEach(field -> shape.add(field.group()));
    return shape;
  }
}

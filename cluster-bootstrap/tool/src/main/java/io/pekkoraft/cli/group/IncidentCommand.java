package io.pekkoraft.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.admin.Admin;
import io.pekkoraft.cli.admin.AdminReply;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.log.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code raft incident}. */
@Command(
    name = "incident",
    description = {
      "Draw the messages that the members have exchanged lately.",
      "It fetches the flight records of all members over HTTP, and writes them and the picture into"
          + " a new directory."
    },
    footer = {"  raft incident", "  raft incident a.record b.record c.record"})
public final class IncidentCommand extends GroupCommand {
  /**
   * The name of the test kit's drawing tool. It is looked up at run time, because production code
   * must not depend on the test kit.
   */
  private static final String DRAWING_TOOL = "pekko-raft-incident";

  private static final String DOWN =
      "it is down, or wants a token or a certificate; see raft --help";

  private final Path directory =
      Path.of(
          "incident-"
              + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")
                  .format(LocalDateTime.now(ZoneId.systemDefault())));

  @Parameters(
      paramLabel = "FILE",
      description =
          "Draw the records in these files instead of fetching any. An application gets a record"
              + " from RaftGroup.record().")
  List<Path> files = new ArrayList<>();

  @Override
  protected int run(Console console) throws IOException {
    return files.isEmpty() ? super.run(console) : draw(console, files);
  }

  @Override
  int run(Console console, Group group) throws IOException {
    Survey survey = group.survey();
    List<Path> records = new ArrayList<>();
    Map<String, RequestFailedException> failures = new TreeMap<>();
    survey.nodes().stream()
        .filter(node -> !node.answers() && !survey.isNonMember(node.id()))
        .forEach(node -> failures.put(node.name(), node.failure()));
    List<Node> members =
        survey.answering().stream().filter(node -> !survey.isNonMember(node.id())).toList();
    for (AdminReply<String> answer : AdminReply.ofAll(members, Admin::record)) {
      if (answer.value().isPresent()) {
        Path file =
            Files.createDirectories(directory)
                .resolve(NodeId.of(answer.node().id()).value() + ".record");
        records.add(SignalGuard.writing(() -> Files.writeString(file, answer.value().get())));
      } else {
        failures.put(answer.node().name(), answer.failure().orElseThrow());
      }
    }
    failures.forEach((id, failure) ->
        console.say(
            id + " gives no record: " + (failure.advice().isEmpty() ? DOWN : failure.advice())));
    if (records.isEmpty()) {
      return console.fail(
          RequestFailedException.refused("NoRecord", "there is no record to draw"), List.of());
    }
    return draw(console, records);
  }

  private int draw(Console console, List<Path> records) {
    ToolProvider tool =
        ToolProvider.findFirst(DRAWING_TOOL)
            .orElseThrow(() ->
                RequestFailedException.refused(
                    "NoTestKit",
                    "pekko-raft-testkit, which draws the picture, is not on the class path"));
    String picture = directory.resolve("incident.html").toString();
    List<String> names = records.stream().map(Path::toString).toList();
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, UTF_8);
    String[] arguments = Stream.concat(Stream.of(picture), names.stream()).toArray(String[]::new);
    int code = SignalGuard.writing(() -> tool.run(out, out, arguments));
    List<String> report = said.toString(UTF_8).strip().lines().toList();
    console.result(Map.of("picture", picture, "records", names, "report", report), report);
    return code == 0 ? DONE : NOT_DONE;
  }
}

package io.pekkoraft.cli.load;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Launcher;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.local.Commands;
import io.pekkoraft.cli.options.NodeOptions;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raft load}, which is also {@code bin/load}. */
@Command(
    name = "load",
    description = {
      "Write each line of a file as a key, and check that every node has all the keys.",
      "It ends with the exit code 2 if no node answers within 10 seconds."
    },
    footer = {"  raft load", "  raft load --file keys.txt --node 10.0.0.1:8080"})
public final class LoadCommand extends Subcommand {
  private static final int BAR = 30;
  private static final Duration FIRST_ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration QUIET_WAIT = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "The keys, one per line. Default: the names of all classes of the running JDK.")
  @Nullable Path file;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "How many writes may be unanswered at a time. Default: 4096.")
  int inFlight = 4096;

  @Mixin NodeOptions nodes = new NodeOptions();

  /** The main method of {@code bin/load}. */
  public static void main(String[] arguments) {
    Launcher.exit(LoadCommand::new, arguments);
  }

  @Override
  protected int run(Console console) throws IOException, InterruptedException {
    Group group = nodes.group(console, NodeClient.TIMEOUT);
    Survey survey = awaitAnswer(console, group);
    Path keys = file == null ? classNames(console) : file;
    Map<String, byte[]> pairs = KeyFile.read(keys, console);
    console.say(
        String.format(
            Locale.ROOT, "loading %,d keys from %s, %d at a time", pairs.size(), keys, inFlight));
    Loader loader =
        new Loader(
            targets(console, survey).stream().map(Node::client).toList(), Math.max(1, inFlight));
    long start = System.nanoTime();
    try {
      console.during(
          () -> progress(loader, pairs.size(), start),
          () -> {
            loader.load(pairs);
            return loader;
          });
    } catch (Loader.LoadFailedException failed) {
      return console.fail(
          "FAILED after " + loader.acknowledged() + " keys",
          new RequestFailedException(
              "NotWritten", MembersResponse.MAY_BE_DONE, String.valueOf(failed.getMessage())));
    }
    console.progress(progress(loader, pairs.size(), start));
    double seconds = secondsSince(start);
    console.say(
        String.format(
            Locale.ROOT,
            "%,d keys acknowledged in %.1f s: %,.0f writes/s; %,d sent again; last index %,d",
            loader.acknowledged(),
            seconds,
            loader.acknowledged() / seconds,
            loader.retries(),
            loader.lastIndex()));
    console.say("the longest write took " + longest(loader));
    return verify(console, group.survey(), pairs, loader.lastIndex());
  }

  /**
   * Returns all members of the group if the user has named nodes, and otherwise the nodes of the
   * local cluster.
   */
  private List<Node> targets(Console console, Survey survey) {
    return nodes.addresses(console).isEmpty()
        ? survey.named()
        : survey.nodes().stream().sorted(Comparator.comparing(Node::name)).toList();
  }

  private Survey awaitAnswer(Console console, Group group) throws IOException {
    String runCluster = new Commands(nodes.data()).runCluster();
    Deadline deadline = Deadline.in(FIRST_ANSWER_TIMEOUT);
    Deadline quiet = Deadline.in(QUIET_WAIT);
    while (true) {
      Survey survey = group.survey();
      if (!survey.answering().isEmpty()) {
        return survey;
      }
      if (nodes.isOneNode()) {
        throw new IOException(
            Survey.advised(
                "no member answers at " + nodes.addresses(console).get(0), survey.nodes()));
      }
      String nobody =
          Survey.advised(
              survey.nodes().stream()
                  .map(node -> node.admin().address())
                  .collect(Collectors.joining(", ", "nobody answers at ", "")),
              survey.nodes());
      if (quiet.hasPassed()) {
        console.progress(nobody + ": is " + runCluster + " running? Asking again ...");
      }
      if (!deadline.pause()) {
        throw new IOException(nobody + ". Start the cluster with: " + runCluster);
      }
    }
  }

  private Path classNames(Console console) throws IOException {
    Path names = Files.createDirectories(nodes.data()).resolve("class-names.txt");
    console.say("writing the names of this JDK's classes to " + names + " ...");
    ClassNames.writeTo(names);
    return names;
  }

  private static double secondsSince(long startNanos) {
    return Math.max((System.nanoTime() - startNanos) / 1e9, 0.001);
  }

  private static String progress(Loader loader, int total, long start) {
    int done = loader.acknowledged();
    int filled = total == 0 ? BAR : (int) ((long) BAR * done / total);
    return String.format(
        Locale.ROOT,
        "[%s%s] %,d of %,d  %,.0f/s%s",
        "#".repeat(filled),
        ".".repeat(BAR - filled),
        done,
        total,
        done / secondsSince(start),
        loader.retries() == 0
            ? ""
            : String.format(Locale.ROOT, "  %,d sent again", loader.retries()));
  }

  private static String longest(Loader loader) {
    String answered = String.format(Locale.ROOT, "%.2f s", loader.longest().toMillis() / 1e3);
    return loader.longestOfLost().isZero()
        ? answered
        : String.format(
            Locale.ROOT,
            "%s; the longest write in flight at a node that died took %.2f s",
            answered,
            loader.longestOfLost().toMillis() / 1e3);
  }

  private int verify(Console console, Survey survey, Map<String, byte[]> pairs, long lastIndex) {
    console.say("looking for them on every node ...");
    List<String> good = new ArrayList<>();
    List<String> bad = new ArrayList<>();
    for (Node node : targets(console, survey)) {
      String name = "  " + node.name();
      if (survey.isNonMember(node.id())) {
        console.say(name + ": is no member of the group");
      } else if (node.says(NodeStatus::witness)) {
        console.say(name + ": is a witness, and keeps no data");
      } else {
        if (!node.answers()) {
          console.say(
              "%s %s; waiting %d s for it. Start it with: %s"
                  .formatted(
                      name,
                      node.failure().detail(),
                      CATCH_UP_TIMEOUT.toSeconds(),
                      new Commands(nodes.data()).runNode(node.name())));
        }
        String problem = problem(node.client(), pairs, lastIndex, CATCH_UP_TIMEOUT);
        console.say(
            name
                + ": "
                + (problem.isEmpty()
                    ? String.format(Locale.ROOT, "%,d of %<,d", pairs.size())
                    : problem));
        (problem.isEmpty() ? good : bad).add(node.name());
      }
    }
    console.result(
        Map.of("keys", pairs.size(), "lastIndex", lastIndex, "verified", good, "notVerified", bad),
        bad.isEmpty()
            ? String.format(
                Locale.ROOT,
                "OK: all %,d keys are on each of the %d nodes",
                pairs.size(),
                good.size())
            : "FAILED: not verified on " + String.join(", ", bad));
    return bad.isEmpty() ? DONE : NOT_DONE;
  }

  /** Returns the reason why a node does not have all keys, or an empty string if it has them. */
  static String problem(
      NodeClient client, Map<String, byte[]> pairs, long lastIndex, Duration timeout) {
    if (!Verification.awaitApplied(client, lastIndex, timeout)) {
      return client.status().isEmpty()
          ? "does not answer at " + client.address()
          : "has not applied index " + lastIndex + " within " + timeout.toSeconds() + " s";
    }
    try {
      Verification.Result result = Verification.compare(client, pairs);
      return result.found() == pairs.size()
          ? ""
          : String.format(
              Locale.ROOT,
              "%,d of %,d; missing or different, for example: %s",
              result.found(),
              pairs.size(),
              result.missing());
    } catch (IOException lost) {
      return String.valueOf(lost.getMessage());
    }
  }
}

package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.observe.GroupNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code raft init}.
 *
 * <p>The command uses only Artery, because applications have no HTTP API.
 */
@Command(
    name = "init",
    description = {
      "Form the groups of a new deployment, whose nodes have empty data directories.",
      "It lists the groups that the nodes are waiting for, and asks for confirmation before it"
          + " forms them. Run it by hand at the first start, and never from a script that runs"
          + " repeatedly: if the disks were lost, it would form empty groups."
    },
    footer = {"  raft init --member 10.0.0.1:2551"})
public final class InitCommand extends Subcommand {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(6);
  private static final Duration LONGEST_WAIT = Duration.ofDays(1);

  @Option(
      names = "--member",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The host and port of any node, as in pekko-raft.node.members. The nodes in that node's"
              + " member list become the initial members.")
  String member = "";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "The nodes' configuration, if their Artery uses TLS. Default: the application.conf on the"
              + " class path.")
  @Nullable Path config;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the nodes, and then for the groups. Default: 60.")
  Duration wait = Duration.ofSeconds(60);

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  boolean yes;

  @Override
  protected int run(Console console) throws IOException {
    try (ArteryConnection connection = ArteryConnection.open(member, config, REQUEST_TIMEOUT)) {
      RemoteAnswer.Init plan = plan(console, connection);
      if (plan.groups().isEmpty()) {
        return report(console, plan.founders(), List.of(), plan.obstacles());
      }
      console.say("plan: " + String.join(", ", plan.founders()) + " form these groups, empty:");
      plan.groups().forEach(group -> console.say("  " + group));
      plan.obstacles().forEach(obstacle -> console.say("left out: " + obstacle));
      plan.backups()
          .forEach(backup -> console.say("warning: there is a backup of earlier data: " + backup));
      console.say(
          "If these groups have existed before, do not continue: mount the nodes' volumes, or"
              + " restore a backup.");
      if (!yes && !console.isConfirmed()) {
        return console.fail(
            RequestFailedException.refused("NotConfirmed", "the answer was not yes"),
            List.of("nothing was changed"));
      }
      RemoteAnswer.Init result =
          console.during(
              () -> "forming",
              () ->
                  connection.init(
                      member, plan.groups(), Collections.min(List.of(wait, LONGEST_WAIT))));
      List<String> obstacles = new ArrayList<>(plan.obstacles());
      obstacles.addAll(result.obstacles());
      return report(console, result.founders(), result.groups(), obstacles);
    }
  }

  /**
   * Asks which groups can be formed. Retries, because a node that has just started may miss the
   * request, or may not have started its groups yet.
   */
  private RemoteAnswer.Init plan(Console console, ArteryConnection connection) {
    Deadline deadline = Deadline.in(Collections.min(List.of(wait, LONGEST_WAIT)));
    AtomicReference<String> progress = new AtomicReference<>("asking the nodes");
    return console.during(
        progress::get,
        () -> {
          while (true) {
            RemoteAnswer.Init plan = connection.init(member, List.of(), PLAN_TIMEOUT);
            if (!plan.groups().isEmpty() || plan.obstacles().isEmpty() || !deadline.pause()) {
              return plan;
            }
            progress.set("waiting: " + plan.obstacles().get(0));
          }
        });
  }

  private static int report(
      Console console, List<String> founders, List<String> formed, List<String> obstacles) {
    List<String> lines = new ArrayList<>();
    if (!formed.isEmpty()) {
      lines.add("formed: " + GroupNames.brief(formed));
    } else if (obstacles.isEmpty()) {
      lines.add("nothing to form: all groups that the nodes have started exist");
    }
    obstacles.forEach(obstacle -> lines.add("not formed: " + obstacle));
    console.result(Map.of("founders", founders, "formed", formed, "obstacles", obstacles), lines);
    return obstacles.isEmpty() ? DONE : NOT_DONE;
  }
}

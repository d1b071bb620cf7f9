package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulated machines, named a, b, c and so on, on which a test starts members as an operator would.
 */
public final class OperatedGroup implements AutoCloseable {
  public static final String JOIN = "pekko-raft.node.join = true\n";
  static final Duration SOON = Duration.ofSeconds(20);
  private static final String GROUP = "counter";

  public final ApplicationCluster cluster;

  /** The messages of all failures that members have reported through {@code onFailure}. */
  public final List<String> failures = new ArrayList<>();

  private boolean startsGroup;
  private int writes;

  /**
   * @param settings the settings that all processes share
   */
  public OperatedGroup(int machines, String settings) {
    cluster =
        ApplicationTestKit.of(
                system -> {
                  if (startsGroup) {
                    PekkoRaft.get(system)
                        .start(
                            RaftGroupSetup.of(GROUP, new Counter())
                                .onFailure(why -> failures.add(String.valueOf(why.getMessage()))));
                  }
                })
            .config("include classpath(\"pekko-raft-application.conf\")\n" + settings)
            .processes(machines)
            .seed(1)
            .start();
    cluster.close();
    startsGroup = true;
  }

  /**
   * Returns the setting {@code pekko-raft.node.members}.
   *
   * @param members the members, each written as {@code id}, or as {@code id@machine} if the
   *     machine's name differs from the id
   */
  public String listing(String... members) {
    return Stream.of(members)
        .map(member -> member.split("@", -1))
        .map(parts ->
            "{ id = %s, host = %s, port = %s }"
                .formatted(
                    parts[0],
                    parts[parts.length - 1],
                    cluster.machine(parts[parts.length - 1]).address().port().get()))
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  /** Starts a machine's process with these settings. A running process is killed first. */
  public void start(String machine, String settings) {
    cluster.crash(machine);
    cluster.configure(machine, settings);
    cluster.start(machine);
  }

  public void form(String... members) {
    Stream.of(members).forEach(member -> start(member, listing(members)));
    awaitMembers(members[0], String.join(", ", members));
    write(members[0]);
  }

  public void restart(String machine) {
    cluster.crash(machine);
    cluster.start(machine);
  }

  /** Restarts a machine's process, but does not start the group in the new process. */
  void restartWithoutGroup(String machine) {
    startsGroup = false;
    restart(machine);
    startsGroup = true;
  }

  public void restartOnEmptyDisk(String machine) {
    cluster.crash(machine);
    cluster.machine(machine).disk().wipe();
    cluster.start(machine);
  }

  /** Restarts a process after deleting its write-ahead log segment. Its other files remain. */
  public void restartWithoutLog(String machine) {
    cluster.crash(machine);
    cluster.machine(machine).disk().lose("/data/journal", "0000000000000001.wal");
    cluster.start(machine);
  }

  <T> T ask(String machine, Function<RaftMember, CompletionStage<T>> request) {
    CompletionStage<T> answer =
        cluster.on(machine, system -> request.apply(PekkoRaft.get(system).group(GROUP).get()));
    return cluster.await("an answer of " + machine, SOON.plus(SOON), answer);
  }

  public RaftStatus status(String machine) {
    return ask(machine, RaftMember::status);
  }

  public boolean confirmsWrite(String machine) {
    byte[] command = ("write " + ++writes).getBytes(UTF_8);
    return ask(machine, member -> member.propose(command, Duration.ofSeconds(1)))
        instanceof Outcome.Committed;
  }

  public void write(String machine) {
    await(machine + " confirms a write", () -> confirmsWrite(machine));
  }

  public void lead(String leader, String... machines) {
    for (String machine : machines) {
      RaftStatus status = status(machine);
      if (status.role() == RaftStatus.Role.LEADER && !status.node().value().equals(leader)) {
        TransferOutcome outcome =
            ask(machine, member -> member.transferLeadership(NodeId.of(leader), SOON));
        assertThat(outcome).isInstanceOf(TransferOutcome.Transferred.class);
      }
    }
    await(leader + " leads", () -> NodeId.of(leader).equals(status(machines[0]).leader()));
  }

  public void change(String machine, UnaryOperator<Configuration> how) {
    Configuration present = status(machine).configuration();
    MembershipOutcome outcome =
        ask(machine, member -> member.changeMembers(present, how.apply(present), SOON));
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
  }

  public String members(String machine) {
    return status(machine).configuration().describe();
  }

  /**
   * Waits until the machine's configuration has the given members, which are written in the format
   * of {@link Configuration#describe}.
   */
  void awaitMembers(String machine, String members) {
    await(machine + " has the members " + members, () -> members(machine).equals(members));
  }

  /** Waits until the process is a voter under its current incarnation. */
  public void awaitVoter(String machine) {
    await(
        machine + " votes",
        () -> {
          RaftStatus status = status(machine);
          long own =
              cluster.on(
                  machine,
                  system -> PekkoRaft.get(system).group(GROUP).get().identity().incarnation());
          Configuration members = status.configuration();
          return status.leader() != null
              && !members.isJoint()
              && members.isVoter(status.node())
              && members.has(status.node(), own);
        });
  }

  /**
   * Waits for a condition. The condition may itself wait for replies from the processes, which
   * {@code ApplicationCluster.await} does not allow.
   */
  public void await(String what, BooleanSupplier condition) {
    Duration end = cluster.now().plus(SOON);
    while (!condition.getAsBoolean()) {
      if (cluster.now().compareTo(end) > 0) {
        throw new AssertionError(cluster.report("not within " + SOON + ": " + what + statuses()));
      }
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  private String statuses() {
    return cluster.names().stream()
        .filter(cluster::isRunning)
        .map(this::status)
        .map(status ->
            "\n%s of %s is %s among %s: %s"
                .formatted(
                    status.node(),
                    status.group(),
                    status.role(),
                    status.configuration().describe(),
                    status.reason()))
        .collect(Collectors.joining());
  }

  public void elapse(int seconds) {
    cluster.elapse(Duration.ofSeconds(seconds));
  }

  @Override
  public void close() {
    cluster.close();
  }
}

package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/**
 * Base class for tests of a simulated group that may sleep, which means that it stops its
 * heartbeats while it is idle.
 */
abstract class SleepFixture {
  static final String GROUP = "counts";
  static final Duration LIMIT = Duration.ofSeconds(20);
  static final Duration FAILOVER = Duration.ofSeconds(3);

  /** How long a member waits for a silent peer whose process still answers. */
  static final Duration PATIENCE = Duration.ofSeconds(5);

  static final byte[] ADD = {0};

  /** The processes whose member sleeps. */
  final Set<String> asleep = new HashSet<>();

  /** The groups in which a member has slept at any time. */
  final Set<String> groupsThatSlept = new HashSet<>();

  private @Nullable ApplicationCluster started;
  long messages;
  int dueTimers;

  /**
   * Counts the commands. If a command's first byte is not 0, it starts a timer of that many
   * seconds.
   */
  final class Count implements StateMachine {
    private int count;

    @Override
    public byte[] apply(long index, byte[] command) {
      return new byte[] {(byte) ++count};
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (command[0] != 0) {
        context.startTimer("timer", Duration.ofSeconds(command[0]));
      }
      return apply(context.index(), command);
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public void timer(CommandContext context, String name) {
      dueTimers++;
    }

    @Override
    public byte[] query(byte[] query) {
      return new byte[] {(byte) count};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = in.read();
    }
  }

  private void main(ActorSystem<?> system) {
    NodeObservers.add(
        system,
        (group, self) ->
            new NodeObserver() {
              @Override
              public void sleeps(boolean now) {
                if (now) {
                  groupsThatSlept.add(group.group());
                }
                if (!group.group().equals(GROUP)) {
                  return;
                }
                if (now) {
                  asleep.add(self.value());
                } else {
                  asleep.remove(self.value());
                }
              }
            });
    var unused = PekkoRaft.get(system).start(GROUP, new Count());
  }

  ApplicationTestKit kit(String more) {
    return ApplicationTestKit.of(this::main)
        .config(
            """
            include classpath("pekko-raft-application.conf")
            pekko-raft.sleep.after = 1 s
            """
                + more);
  }

  ApplicationCluster start(ApplicationTestKit kit) {
    ApplicationCluster cluster = kit.start();
    started = cluster;
    cluster.network().onSend(flight -> messages += flight.peerMessage() == null ? 0 : 1);
    cluster.await("a leader", LIMIT, () -> leaderAmong(cluster.names()) != null);
    return cluster;
  }

  ApplicationCluster startAsleep() {
    ApplicationCluster cluster = start(kit(""));
    awaitSleepOf(cluster.names());
    return cluster;
  }

  @AfterEach
  void close() {
    if (started != null) {
      started.close();
    }
  }

  ApplicationCluster cluster() {
    return Objects.requireNonNull(started);
  }

  void awaitSleepOf(List<String> names) {
    cluster().await(names + " sleep", LIMIT, () -> asleep.containsAll(names));
  }

  RaftMember member(String name) {
    return PekkoRaft.get(cluster().system(name)).group(GROUP).orElseThrow();
  }

  @Nullable String leaderAmong(List<String> names) {
    return names.stream().filter(name -> member(name).leadership() != null).findAny().orElse(null);
  }

  String leader() {
    return Objects.requireNonNull(leaderAmong(cluster().names()));
  }

  String follower() {
    return cluster().others(leader()).get(0);
  }

  Leadership leadership() {
    return Objects.requireNonNull(member(leader()).leadership());
  }

  boolean holdsLease() {
    return cluster()
        .on(leader(), system -> leadership().holds(TimeAndChance.of(system).monotonicNanos()));
  }

  <T> T call(String name, Function<RaftMember, CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster().on(name, system -> request.apply(member(name)));
    return cluster().await("an answer", LIMIT, answer);
  }

  void write(String name, byte[] command, Duration timeout) {
    Outcome outcome = call(name, member -> member.propose(command, timeout));
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
  }

  /** Stops a member abruptly, without a leadership transfer. Its process keeps running. */
  void stopActorOfMember(String name) {
    var system = cluster().system(name).classicSystem();
    cluster()
        .machine(name)
        .run(() ->
            system
                .actorSelection("/system/" + MemberActors.name(GROUP))
                .tell(PoisonPill.getInstance(), system.deadLetters()));
  }

  void awaitSuccessorOf(String leader, Duration limit) {
    cluster().await("another leader", limit, () -> leaderAmong(cluster().others(leader)) != null);
  }
}

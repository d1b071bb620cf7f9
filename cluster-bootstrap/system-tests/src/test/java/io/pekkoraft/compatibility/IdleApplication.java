package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.testing.Waiting;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A member of {@link UpgradeIT} that makes no requests of its own. Its status reports say whether
 * it leads, is ready, and sleeps, and how many of six further groups its process leads. It runs on
 * 0.2.0 too, so it may call only that API.
 *
 * <p>Its input has the commands {@code write NUMBER}, {@code leader ID} and {@code leader any}.
 */
final class IdleApplication implements NodeObserver {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final long PAUSE_MILLIS = 50;

  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
  private volatile boolean asleep;

  /** A set of small numbers, so a command may be repeated. The result is the size of the set. */
  private static final class Numbers implements StateMachine {
    private BitSet numbers = new BitSet();

    @Override
    public byte[] apply(long index, byte[] command) {
      numbers.set(command[0]);
      return new byte[] {(byte) numbers.cardinality()};
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(numbers.toByteArray());
    }

    @Override
    public void restore(InputStream in) throws IOException {
      numbers = BitSet.valueOf(in.readAllBytes());
    }
  }

  /** The arguments are the name of the process and its configuration file. */
  public static void main(String[] arguments) {
    try {
      Report.say("code", RaftGroup.class.getProtectionDomain().getCodeSource().getLocation());
      Config config = ConfigFactory.load(ConfigFactory.parseFile(new File(arguments[1])));
      new IdleApplication()
          .run(arguments[0], ActorSystem.create(Behaviors.empty(), "shop", config));
    } catch (Exception | LinkageError failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(1);
  }

  @Override
  public void sleeps(boolean now) {
    asleep = now;
    Report.say(now ? "sleeps" : "wakes");
  }

  private void run(String id, ActorSystem<?> system) throws InterruptedException {
    new Thread(this::readCommands).start();
    NodeObservers.add(
        system, (group, self) -> group.group().equals("idle") ? this : new NodeObserver() {});
    RaftGroup member = PekkoRaft.get(system).start("idle", new Numbers());
    List<RaftGroup> further =
        IntStream.range(0, 6)
            .<RaftGroup>mapToObj(i -> PekkoRaft.get(system).start("further-" + i, new Numbers()))
            .toList();
    String wantedLeader = "any";
    while (true) {
      String command = commands.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      if (command != null && command.startsWith("write ")) {
        write(member, Byte.parseByte(command.substring("write ".length())));
      } else if (command != null) {
        wantedLeader = command.substring("leader ".length());
      }
      RaftStatus status = member.status().toCompletableFuture().join();
      boolean leads = status.role() == RaftStatus.Role.LEADER;
      long led = further.stream().filter(group -> group.leadership() != null).count();
      Report.say("status", leads, RaftHealth.of(status).ready(), asleep, led);
      if (leads && !wantedLeader.equals("any") && !wantedLeader.equals(id)) {
        member.transferLeadership(NodeId.of(wantedLeader), TIMEOUT).toCompletableFuture().join();
      }
    }
  }

  private static void write(RaftGroup member, byte number) {
    Outcome outcome =
        Waiting.await(number + " is committed")
            .until(
                () -> member.propose(new byte[] {number}, TIMEOUT).toCompletableFuture().join(),
                answer -> answer instanceof Outcome.Committed);
    Report.say("wrote-" + number, ((Outcome.Committed) outcome).result()[0]);
  }

  private void readCommands() {
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(commands::add);
    Runtime.getRuntime().halt(1); // the test is gone
  }
}

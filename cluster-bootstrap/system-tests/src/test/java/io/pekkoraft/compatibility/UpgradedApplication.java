package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testing.Waiting;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * One process of {@link UpgradeIT}: a member or a client, which writes, counts, locks and watches,
 * and reports each answer. It runs on 0.6.0 too, so it may use only that API.
 *
 * <p>Its input has the commands {@code leader ID}, {@code pause} and {@code stop}.
 */
@SuppressWarnings("deprecation") // the tests of upgrades cover the deprecated methods too
final class UpgradedApplication {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long MILLIS_BETWEEN_ROUNDS = 50;

  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
  private final String id;
  private final @Nullable RaftGroup member;
  private final RaftStructures shared;
  private String wantedLeader = "";

  private UpgradedApplication(String id, ActorSystem<?> system) {
    this.id = id;
    if (system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
      member = null;
      shared = RaftStructures.of(system, DistantGroup.find(system, "shared"), TIMEOUT);
    } else {
      Structures here = new Structures();
      member = PekkoRaft.get(system).start("shared", here);
      shared = RaftStructures.of(system, member, here, TIMEOUT);
    }
  }

  /** The arguments are the name of the process and its configuration file. */
  public static void main(String[] arguments) {
    try {
      Report.say("code", Structures.class.getProtectionDomain().getCodeSource().getLocation());
      ActorSystem<Void> system =
          ActorSystem.create(
              Behaviors.empty(),
              "shop",
              ConfigFactory.load(ConfigFactory.parseFile(new File(arguments[1]))));
      new UpgradedApplication(arguments[0], system).run();
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
      Report.say("stopped");
    } catch (Exception | LinkageError failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private void run() throws InterruptedException {
    new Thread(this::readCommands).start();
    Waiting.await("the group is formed")
        .until(() -> get(shared.counter("rounds").get(TIMEOUT)) instanceof TypedOutcome.Answered);
    RaftMap<String> services = shared.map("services", Codec.text());
    RaftHolding lock = answer(shared.lock(id).acquire(TIMEOUT));
    RaftHolding key = answer(services.register(id, "here", TIMEOUT));
    watch();
    work();
    require(lock.isHeld() && key.isHeld(), "it still holds its lock and its key");
    require(answer(shared.lock(id).owners(TIMEOUT)).size() == 1, "the group has its lock");
    require("here".equals(answer(services.get(id, TIMEOUT)).value()), "the group has its key");
    answer(lock.release(TIMEOUT));
    answer(key.release(TIMEOUT));
    shared.close();
  }

  private void readCommands() {
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(commands::add);
    Runtime.getRuntime().halt(1); // the test is gone
  }

  private void work() throws InterruptedException {
    boolean paused = false;
    while (true) {
      String command = commands.poll(MILLIS_BETWEEN_ROUNDS, TimeUnit.MILLISECONDS);
      if (command == null) {
        if (!paused) {
          round();
        }
      } else if (command.equals("stop")) {
        return;
      } else if (command.equals("pause")) {
        paused = true;
        Report.say("paused");
      } else {
        wantedLeader = command.substring("leader ".length());
      }
    }
  }

  private void round() {
    long number = answer(shared.counter("rounds").add(1, TIMEOUT));
    answer(shared.map("written", Codec.text()).withTimeout(TIMEOUT).put("key-" + number, id));

    // Only the lock prevents two processes from reading the same value.
    RaftMap<String> guarded = shared.map("guarded", Codec.text());
    RaftHolding held = answer(shared.lock("turn").acquire(TIMEOUT));
    String before = Objects.requireNonNullElse(answer(guarded.get("n", TIMEOUT)).value(), "0");
    answer(guarded.withTimeout(TIMEOUT).put("n", Long.toString(Long.parseLong(before) + 1)));
    answer(held.release(TIMEOUT));

    Report.say("round", number, held.token(), before);
    if (member != null) {
      lookAt(member);
    }
  }

  private void lookAt(RaftGroup group) {
    RaftStatus status = get(group.status());
    require(
        status.progress().stream().allMatch(other -> other.differsAt() == 0),
        "all members get the same results");
    boolean leads = status.role() == RaftStatus.Role.LEADER;
    Report.say("status", leads, status.version());
    if (leads && !wantedLeader.isEmpty() && !wantedLeader.equals(id)) {
      get(group.transferLeadership(NodeId.of(wantedLeader), TIMEOUT));
    }
  }

  /** Reports the existing keys, then each new one. */
  private void watch() {
    RaftMap<String> written = shared.map("written", Codec.text());
    RaftMap.Entries<String> present = answer(written.entries("", "", TIMEOUT));
    List<RaftEntry<String>> entries = present.entries();
    for (RaftMap.Entries<String> page = present; ; entries = page.entries()) {
      entries.stream()
          .filter(entry -> entry.revision() <= present.revision())
          .forEach(entry -> Report.say("saw", entry.key()));
      if (!page.hasMore()) {
        break;
      }
      page = answer(written.entries("", entries.get(entries.size() - 1).key(), TIMEOUT));
    }
    var unused =
        written.watch(
            "",
            present.revision(),
            new RaftMap.Watcher<>() {
              @Override
              public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
                changes.forEach(change -> Report.say("saw", change.key()));
                return CompletableFuture.completedFuture(true);
              }

              @Override
              public void forgotten() {
                Report.say("forgotten");
              }
            });
  }

  private static void require(boolean condition, String expected) {
    if (!condition) {
      throw new IllegalStateException("expected that " + expected);
    }
  }

  private static <T> T answer(CompletionStage<TypedOutcome<T>> request) {
    return get(request).answer();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}

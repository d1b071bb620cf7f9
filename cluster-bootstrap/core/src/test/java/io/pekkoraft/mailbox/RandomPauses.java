package io.pekkoraft.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.mailbox.GeneratedActor.Feature;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.Props;

/**
 * Generates an actor from each seed, pauses it at random points of virtual time, and checks that
 * Pekko's guarantees still hold. {@code -Draft.seed=S} replays one seed, and {@code
 * -Draft.pause.seeds=N} sets the number of seeds.
 */
public final class RandomPauses {
  /**
   * An actor that can be paused.
   *
   * @param lease grants or ends the actor's lease; must be called inside the actor's simulated
   *     process
   */
  public record Pausable(ActorRef<Object> actor, Consumer<Boolean> lease) {}

  /** One of the product's ways to run an actor under a lease. */
  public interface Host {
    /** Starts the actor in the process "a", with a valid lease. */
    Pausable start(ApplicationCluster cluster, String name, Behavior<Object> behavior, Props props);
  }

  private static final String CONFIG =
      """
      control-aware.mailbox-type = org.apache.pekko.dispatch.UnboundedControlAwareMailbox
      pekko-raft.election-timeout = 1 minute # so that no pause reaches its limit
      """;

  private final ApplicationCluster cluster;
  private final SplittableRandom random;
  private final List<Feature> features = new ArrayList<>();
  private final GeneratedActor generated;
  private final Pausable pausable;
  private final boolean pausesLate;
  private boolean hasLease = true;
  private int jobs;
  private int urgent;

  private RandomPauses(ApplicationCluster cluster, Host host, boolean pausesLate, long seed) {
    this.pausesLate = pausesLate;
    this.cluster = cluster;
    random = new SplittableRandom(seed);
    while (features.isEmpty()) {
      List.of(Feature.values()).stream()
          .filter(any -> random.nextInt(3) == 0)
          .forEach(features::add);
    }
    if (features.contains(Feature.BACKOFF)) {
      // The backoff supervisor has its own stash, which breaks the other features' guarantees.
      features.retainAll(List.of(Feature.BACKOFF, Feature.TIMERS, Feature.ADAPTER, Feature.PIPE));
    }
    if (pausesLate) {
      features.remove(Feature.LOSES_LEASE_IN_HANDLER);
    }
    generated = new GeneratedActor(features, random.split(), cluster::now, () -> setLease(false));
    // The dispatcher is set too, because outside a shard the gate takes the actor's mailbox type
    // from the dispatcher.
    Props props =
        isControlAware()
            ? MailboxSelector.fromConfig("control-aware").withDispatcherFromConfig("control-aware")
            : Props.empty();
    pausable = host.start(cluster, "seed-" + seed, generated.behavior(), props);
  }

  public static void check(Host host) {
    check(host, /* pausesLate= */ false);
  }

  /** For an actor whose pause begins a millisecond after the end of its lease at the latest. */
  public static void checkWithLatePauses(Host host) {
    check(host, /* pausesLate= */ true);
  }

  private static void check(Host host, boolean pausesLate) {
    Long only = Long.getLong("raft.seed");
    LongStream seeds =
        only == null
            ? LongStream.range(0, Long.getLong("raft.pause.seeds", 200))
            : LongStream.of(only);
    List<String> failures = new ArrayList<>();
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {}).processes(1).config(CONFIG).start()) {
      cluster.expectError(NotSerializableException.class); // the messages stay in their process
      seeds.forEach(seed -> {
        RandomPauses run = new RandomPauses(cluster, host, pausesLate, seed);
        run.play().stream()
            .findFirst()
            .ifPresent(broken ->
                failures.add("%s: -Draft.seed=%d has %s".formatted(broken, seed, run.features)));
      });
    }
    assertThat(failures).as("%d seeds", failures.size()).isEmpty();
  }

  private boolean isControlAware() {
    return features.contains(Feature.CONTROL_AWARE_MAILBOX);
  }

  private void setLease(boolean isValid) {
    hasLease = isValid;
    generated.hasLease = isValid || (pausesLate && generated.hasLease);
    pausable.lease().accept(isValid);
  }

  /** Runs the scenario and returns the violations. */
  private List<String> play() {
    for (int step = 0; step < 40; step++) {
      cluster.machine("a").run(this::step);
      cluster.elapse(Duration.ofMillis(1));
      generated.hasLease = hasLease;
      cluster.elapse(Duration.ofMillis(random.nextInt(4, 79)));
      generated.urgentArrived = isControlAware() ? urgent : 0;
    }
    for (int round = 0; round < 200 && !missing().isEmpty(); round++) {
      cluster.machine("a").run(() -> setLease(true));
      cluster.elapse(Duration.ofMillis(200));
    }
    cluster.machine("a").run(() -> setLease(true));
    cluster.elapse(Duration.ofMillis(200));
    List<String> broken = new ArrayList<>(generated.broken);
    missing().forEach(event -> broken.add(event + " never came"));
    return broken;
  }

  private void step() {
    switch (random.nextInt(6)) {
      case 0, 1 -> setLease(!hasLease);
      case 2 -> {
        urgent++;
        pausable.actor().tell(new GeneratedActor.Urgent());
      }
      default -> {
        for (int left = random.nextInt(300) == 0 ? 1200 : random.nextInt(1, 4); left > 0; left--) {
          pausable.actor().tell(new GeneratedActor.Job(jobs++));
        }
      }
    }
  }

  private List<Object> missing() {
    List<Object> missing = generated.awaited();
    if (generated.jobs != jobs || generated.urgent != urgent) {
      missing.add("a message");
    }
    return missing;
  }
}

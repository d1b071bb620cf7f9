package io.pekkoraft.product;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.formation.MembersReply;
import io.pekkoraft.host.PastMembers;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.Flight;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks, between the rounds of a {@link Run}, that the groups of the {@link IdleWorkload}s fall
 * asleep, wake on a request, and elect leaders without traffic. The timeouts of these checks are
 * far below the 25 s after which a sleeping group wakes by itself.
 */
final class IdleGroups {
  private static final int LIMIT_MILLIS = 6_000;
  private static final int STEP_MILLIS = 50;

  /** The grace period for replies to requests that were sent before the group fell asleep. */
  private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final List<Fault> LOSSES =
      List.of(
          new Fault("kill", ProcessFaults::kill),
          new Fault("orderly restart", ProcessFaults::terminate),
          new Fault("pause", ProcessFaults::pause),
          new Fault("isolation", NetworkFaults::isolate));

  private final Run run;

  /** The names of the groups that sleep in the newest process of each node. */
  private final Map<Node, Set<String>> asleep = new HashMap<>();

  /** When a member of each group last fell asleep or woke. */
  private final Map<String, Long> changedNanos = new HashMap<>();

  private boolean isChecking;

  IdleGroups(Run run) {
    this.run = run;
    run.world.network().onSend(this::requireSilenceInSleep);
  }

  private List<IdleWorkload> all() {
    return run.workloads.stream()
        .filter(IdleWorkload.class::isInstance)
        .map(IdleWorkload.class::cast)
        .toList();
  }

  void startGroups(AppProcess process) {
    if (!run.mix.has(Mix.Feature.SLEEP)) {
      return;
    }
    Set<String> names = new HashSet<>();
    asleep.put(process.node, names);
    NodeObservers.add(
        process.system,
        (group, self) ->
            new NodeObserver() {
              @Override
              public void sleeps(boolean now) {
                changedNanos.put(group.group(), run.now());
                if (now) {
                  names.add(group.group());
                  run.story.reached(Situation.FELL_ASLEEP);
                } else {
                  names.remove(group.group());
                }
              }
            });
    all().forEach(one -> one.startGroup(process));
    if (run.mix.sleepsAutomatically() && process.node.kind != Node.Kind.CLIENT) {
      process.after(run.random.nextInt(2_000), () -> PastMembers.addMany(process.system));
    }
  }

  Map<Group, State> confirmed() {
    return all().stream()
        .collect(Collectors.toMap(one -> one.group, one -> one.history.era().confirmed));
  }

  void beginEra(Map<Group, State> kept) {
    all().forEach(one -> one.beginEra(kept.getOrDefault(one.group, State.EMPTY)));
  }

  void countFaultAt(Node victim) {
    if (all().stream().anyMatch(one -> sleeps(one, victim))) {
      run.story.reached(Situation.FAULT_IN_SLEEP);
    }
  }

  /**
   * Returns whether {@link #check} is running. The idle workloads send no requests of their own
   * during that time.
   */
  boolean isChecking() {
    return isChecking;
  }

  /**
   * Writes to each group from the given node, so that the node's clients learn the current epochs.
   */
  void awaitServiceAt(Node node) {
    AppProcess process = node.process();
    await(
        Invariant.SERVICE_RETURNS,
        one -> process.ask(() -> one.write(process)) instanceof Outcome.Committed);
  }

  /** Runs the checks. The groups must be healthy, and are left asleep for the next operation. */
  void check() {
    if (!run.mix.has(Mix.Feature.SLEEP)) {
      return;
    }
    isChecking = true;
    awaitSleep();
    run.elapse(run.random.nextInt(1_000));
    all().forEach(this::requireServiceWithoutElection);
    if (run.chance(0.5)) {
      awaitSleep();
      loseLeader();
    }
    await(Invariant.TIMERS_FIRE, IdleWorkload::haveTimersFired);
    awaitSleep();
    isChecking = false;
  }

  /**
   * Checks that a sleeping group sends nothing. A member wakes before it sends a Raft message, so a
   * sleeping member could only send messages of the protocol that forms a group. Each request of
   * that protocol gets a reply, so checking the replies is sufficient.
   */
  private void requireSilenceInSleep(Flight flight) {
    if (!isChecking || !(flight.message() instanceof MembersReply reply)) {
      return;
    }
    List<Node> members = run.deployment.members();
    for (IdleWorkload one : all()) {
      if (one.group.id.equals(reply.teller().group())
          && members.stream().allMatch(node -> !node.isAway && sleeps(one, node))
          && members.stream().anyMatch(node -> node.machine.equals(flight.to()))) {
        run.require(
            run.now() - changedNanos.getOrDefault(one.group.id, 0L) < ANSWER_NANOS,
            Invariant.SLEEP_IS_SILENT,
            () -> one.group.id + " sleeps, and has sent " + flight);
      }
    }
  }

  private void requireServiceWithoutElection(IdleWorkload one) {
    long term = term(one, leader(one));
    AppProcess reader = run.any(run.deployment.select(Node::hasState)).process();
    ReadOutcome read = reader.ask(() -> one.read(reader));
    AppProcess writer = run.any(run.deployment.select(Node::hasState)).process();
    Outcome written = writer.ask(() -> one.write(writer));
    run.require(
        (read instanceof ReadOutcome.Answered || run.mix.has(Mix.Feature.THROWING_CODE))
            && written instanceof Outcome.Committed
            && term(one, leader(one)) == term,
        Invariant.WAKES_AT_ONCE,
        () ->
            "%s slept in term %d, and answered %s and %s"
                .formatted(one.group.id, term, read, written));
  }

  private void loseLeader() {
    Node victim = leader(run.any(all()));
    Fault loss = run.any(LOSSES);
    run.story.tell(loss.name() + " at the sleeping leader " + victim);
    run.story.reached(Situation.SLEEPING_LEADER_LOST);
    run.service.disturb();
    Runnable end = loss.strike().at(run, victim);
    List<Node> others = run.deployment.full().stream().filter(node -> node != victim).toList();
    victim.isAway = true;
    await(
        Invariant.LED_WITHOUT_REQUEST,
        one -> others.stream().anyMatch(node -> term(one, node) > 0));
    if (run.chance(0.5)) {
      awaitSleep();
    }
    victim.isAway = false;
    end.run();
    run.service.await();
  }

  private Node leader(IdleWorkload one) {
    await(Invariant.LED_WITHOUT_REQUEST, each -> run.deployment.leader(each.group) != null);
    return Objects.requireNonNull(run.deployment.leader(one.group));
  }

  /** Returns the term in which the node leads, or 0. This does not wake the member. */
  private static long term(IdleWorkload one, Node node) {
    Leadership own = node.process().member(one.group).leadership();
    return own == null ? 0 : own.term();
  }

  private boolean sleeps(IdleWorkload one, Node node) {
    return asleep.getOrDefault(node, Set.of()).contains(one.group.id);
  }

  /**
   * A group with a running timer is not idle yet, so the wait may also take the time of a timer.
   */
  private void awaitSleep() {
    List<Node> members = run.deployment.members();
    boolean hasTimers = !all().stream().allMatch(IdleWorkload::haveTimersFired);
    await(
        Invariant.IDLE_GROUPS_SLEEP,
        LIMIT_MILLIS + (hasTimers ? IdleWorkload.TIMER.toMillis() : 0),
        one -> members.stream().allMatch(node -> node.isAway || sleeps(one, node)));
  }

  private void await(Invariant invariant, Predicate<IdleWorkload> condition) {
    await(invariant, LIMIT_MILLIS, condition);
  }

  /** Lets time pass until the condition holds for all groups at once. */
  private void await(Invariant invariant, long limitMillis, Predicate<IdleWorkload> condition) {
    for (int waited = 0; !all().stream().allMatch(condition); waited += STEP_MILLIS) {
      if (waited > limitMillis) {
        List<String> late =
            all().stream().filter(condition.negate()).map(one -> one.group.id).toList();
        run.fail(invariant, "still waiting for " + late + Membership.describe(run));
      }
      run.elapse(STEP_MILLIS);
    }
  }
}

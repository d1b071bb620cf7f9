package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedActor;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedRequest;
import io.pekkoraft.simulated.Ledger.Add;
import io.pekkoraft.simulated.Ledger.Amounts;
import io.pekkoraft.simulated.Ledger.Misbehave;
import io.pekkoraft.simulated.Ledger.Sum;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.NotSerializableException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.DisabledJavaSerializer.JavaSerializationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the actor interface of a replicated state, in simulated processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ReplicatedActorTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_REQUESTS = 50;

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Amounts>> refs =
      new IdentityHashMap<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> refs.put(system, PekkoRaft.get(system).start(new Ledger())))
          .config(Ledger.BINDING + "\npekko-raft.max-requests = " + MAX_REQUESTS)
          .start();
  private int actors;

  /** An actor that collects the replies that it receives. */
  private final class Replies<R> {
    final List<StatusReply<R>> all = new ArrayList<>();
    final ActorRef<StatusReply<R>> actor;

    Replies(String at) {
      actor =
          spawn(
              at,
              Behaviors.receiveMessage(reply -> {
                all.add(reply);
                return Behaviors.same();
              }));
    }

    List<StatusReply<R>> await(int count) {
      cluster.await(count + " replies", LIMIT, () -> all.size() >= count);
      return all;
    }
  }

  @AfterEach
  void repair() {
    cluster.calm();
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  private ReplicatedRef<Amounts> ref(String at) {
    return Objects.requireNonNull(refs.get(cluster.system(at)));
  }

  private <T> ActorRef<T> spawn(String at, Behavior<T> behavior) {
    return cluster.on(at, system -> system.systemActorOf(behavior, "t" + actors++, Props.empty()));
  }

  private ActorRef<ReplicatedRequest<Amounts>> inOrder(String at) {
    return spawn(at, ReplicatedActor.create(ref(at)));
  }

  private <S, R> StatusReply<R> ask(
      String at,
      ActorRef<ReplicatedRequest<S>> actor,
      Function<ActorRef<StatusReply<R>>, ReplicatedRequest<S>> request) {
    Replies<R> replies = new Replies<>(at);
    actor.tell(request.apply(replies.actor));
    return replies.await(1).get(0);
  }

  private Replies<Long> add(String at, ActorRef<ReplicatedRequest<Amounts>> actor, int count) {
    Replies<Long> replies = new Replies<>(at);
    for (int amount = 1; amount <= count; amount++) {
      actor.tell(ReplicatedRequest.command(new Add(amount), replies.actor));
    }
    return replies;
  }

  private List<Long> amounts() {
    var state = cluster.on("a", system -> ref("a").state());
    return cluster.await("the state", LIMIT, state).all();
  }

  private List<Long> amountsAfter(List<Long> before) {
    List<Long> now = amounts();
    return now.subList(before.size(), now.size());
  }

  private String leader() {
    cluster.await(
        "one leader", LIMIT, () -> cluster.names().stream().filter(this::leads).count() == 1);
    return cluster.names().stream().filter(this::leads).findFirst().orElseThrow();
  }

  private boolean leads(String at) {
    return ref(at).member().leadership() != null;
  }

  private static RaftRequestException failure(StatusReply<?> reply) {
    return (RaftRequestException) reply.getError();
  }

  private static List<Long> oneTo(int last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  @Test
  void requests_take_effect_and_are_answered_in_order_although_the_leader_dies() {
    List<Long> before = amounts();
    String leader = leader();
    String follower = cluster.others(leader).get(0);
    ActorRef<ReplicatedRequest<Amounts>> actor = inOrder(follower);
    Replies<Long> replies = add(follower, actor, 40);
    actor.tell(ReplicatedRequest.query(new Sum(), replies.actor));
    replies.await(5);
    cluster.crash(leader);
    List<Long> sums = replies.await(41).stream().map(StatusReply::getValue).toList();
    cluster.start(leader);

    assertThat(amountsAfter(before)).isEqualTo(oneTo(40));
    assertThat(sums).isSorted();
    assertThat(sums.get(40)).as("the query sees all commands").isEqualTo(sums.get(39));
  }

  @Test
  void the_unordered_actor_is_faster_and_applies_each_command_once() {
    List<Long> before = amounts();
    String leader = leader();
    ActorRef<ReplicatedRequest<Amounts>> actor =
        spawn(leader, ReplicatedActor.createUnordered(ref(leader)));
    Duration begin = cluster.now();
    assertThat(add(leader, actor, 40).await(40)).allMatch(StatusReply::isSuccess);
    Duration unordered = cluster.now().minus(begin);
    assertThat(amountsAfter(before)).containsExactlyInAnyOrderElementsOf(oneTo(40));

    begin = cluster.now();
    add(leader, inOrder(leader), 40).await(40);
    assertThat(unordered.multipliedBy(3)).isLessThan(cluster.now().minus(begin));
  }

  @Test
  void without_a_majority_all_requests_fail_in_time_and_only_the_first_is_indeterminate() {
    List<Long> before = amounts();
    String leader = leader();
    ActorRef<ReplicatedRequest<Amounts>> actor = inOrder(leader);
    add(leader, actor, 1).await(1);
    cluster.isolate(leader);
    Duration begin = cluster.now();
    Replies<Long> first = add(leader, actor, 1);
    cluster.elapse(Duration.ofSeconds(1));
    List<StatusReply<Long>> others = add(leader, actor, MAX_REQUESTS + 1).await(MAX_REQUESTS + 1);
    assertThat(cluster.now().minus(begin)).isLessThan(TIMEOUT.plusMillis(500));
    cluster.heal();

    assertThat(failure(first.await(1).get(0)).mayBeDone()).isTrue();
    assertThat(failure(others.get(0)).outcome()).isInstanceOf(Outcome.Overloaded.class);
    assertThat(others.subList(1, others.size()))
        .allMatch(reply -> failure(reply).outcome() instanceof Outcome.TimedOut);
    assertThat(add(leader, actor, 1).await(1)).allMatch(StatusReply::isSuccess);
    assertThat(amountsAfter(before)).hasSizeBetween(2, 3);
  }

  @Test
  void time_in_the_queue_counts_towards_the_timeout_of_a_request() {
    String follower = cluster.others(leader()).get(0);
    ActorRef<ReplicatedRequest<Amounts>> actor = inOrder(follower);
    cluster.isolate(follower);
    add(follower, actor, 1);
    cluster.elapse(Duration.ofSeconds(7));
    Duration begin = cluster.now();
    assertThat(add(follower, actor, 1).await(1)).allMatch(StatusReply::isError);
    assertThat(cluster.now().minus(begin))
        .isBetween(TIMEOUT.minusSeconds(1), TIMEOUT.plusMillis(500));
  }

  @Test
  void a_stopped_actor_answers_the_running_command_and_rejects_the_queued_ones() {
    List<Long> before = amounts();
    ActorRef<ReplicatedRequest<Amounts>> actor =
        spawn("a", ReplicatedActor.create(ref("a").withTimeout(ChronoUnit.FOREVER.getDuration())));
    Replies<Long> replies = add("a", actor, 4);
    replies.await(1);
    actor.unsafeUpcast().tell(PoisonPill.getInstance());

    assertThat(replies.await(4))
        .filteredOn(StatusReply::isError)
        .hasSize(2)
        .allMatch(reply -> failure(reply).outcome() instanceof Outcome.Rejected);
    assertThat(amountsAfter(before)).isEqualTo(oneTo(2));
  }

  @Test
  void an_invalid_request_fails_without_affecting_other_requests() {
    cluster.expectError(IllegalArgumentException.class);
    cluster.expectError(NullPointerException.class);
    cluster.expectError(NotSerializableException.class);
    cluster.expectError(IndexOutOfBoundsException.class);
    ActorRef<ReplicatedRequest<Amounts>> actor = inOrder("a");
    List<StatusReply<?>> refused =
        List.of(
            this.<Amounts, Long>ask("a", actor, to -> ReplicatedRequest.command(new Add(-1), to)),
            this.<Amounts, Long>ask(
                "a", actor, to -> ReplicatedRequest.commandOnce("", LIMIT, new Add(1), to)),
            this.<Amounts, Long>ask(
                "a", actor, to -> ReplicatedRequest.query(new Ledger.Get(-1), to)),
            this.<Amounts, Amounts>ask("a", actor, to -> ReplicatedRequest.valueCommand(1L, to)));
    assertThat(refused).allMatch(reply -> failure(reply).outcome() instanceof Outcome.Rejected);
    StatusReply<Object> none =
        ask("a", actor, to -> ReplicatedRequest.command(new Misbehave("null reply"), to));
    assertThat(failure(none)).hasMessageContaining("the reply is null");
    StatusReply<Object> lost =
        ask("a", actor, to -> ReplicatedRequest.command(new Misbehave("unbound reply"), to));
    assertThat(failure(lost).mayBeDone()).isTrue();
    assertThatThrownBy(
            () -> ReplicatedRequest.valueCommand(new Add(1), new Replies<Amounts>("a").actor))
        .hasMessageContaining("ReplicatedRequest.command");

    Function<ActorRef<StatusReply<Long>>, ReplicatedRequest<Amounts>> keyed =
        to -> ReplicatedRequest.commandOnce("order", LIMIT, new Add(3), to);
    long sum = ask("a", actor, keyed).getValue();
    assertThat(ask("b", inOrder("b"), keyed).getValue()).isEqualTo(sum);
  }

  @Test
  void an_actor_of_another_process_gets_replies_and_each_error_reply_keeps_its_outcome() {
    cluster.expectError(JavaSerializationException.class);
    amounts();
    String leader = leader();
    String other = cluster.others(leader).get(0);
    Replies<Object> there = new Replies<>(other);
    String path = ActorRefResolver.get(cluster.system(other)).toSerializationFormat(there.actor);
    ActorRef<StatusReply<Object>> remote =
        cluster.on(leader, system -> ActorRefResolver.get(system).resolveActorRef(path));
    ActorRef<StatusReply<Long>> sums = remote.unsafeUpcast();
    ActorRef<ReplicatedRequest<Amounts>> actor = inOrder(leader);
    actor.tell(ReplicatedRequest.command(new Misbehave("unbound reply"), remote));
    actor.tell(ReplicatedRequest.command(new Add(-1), sums));
    actor.tell(ReplicatedRequest.command(new Add(1), sums));
    List<StatusReply<Object>> replies = there.await(3);

    assertThat(failure(replies.get(0)).mayBeDone()).isTrue();
    assertThat(failure(replies.get(1)).outcome()).isInstanceOf(Outcome.Rejected.class);
    assertThat(failure(replies.get(1)))
        .hasMessageContainingAll("Add to 'group' was not done", "not positive");
    assertThat(replies.get(2).isSuccess()).isTrue();
  }

  @Test
  void the_actor_of_a_replicated_value_answers_requests_until_its_member_stops() {
    var definition = Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);
    List<ReplicatedRef<Long>> counters = new ArrayList<>();
    for (String at : cluster.names()) {
      counters.add(cluster.on(at, system -> PekkoRaft.get(system).start(definition)));
    }
    ActorRef<ReplicatedRequest<Long>> actor = spawn("a", ReplicatedActor.create(counters.get(0)));
    Replies<Long> replies = new Replies<>("a");
    actor.tell(ReplicatedRequest.valueCommand(2L, replies.actor));
    actor.tell(ReplicatedRequest.valueCommandOnce("key", LIMIT, 3L, replies.actor));
    actor.tell(ReplicatedRequest.valueCommandOnce("key", LIMIT, 3L, replies.actor));
    actor.tell(ReplicatedRequest.state(replies.actor));
    assertThat(replies.await(4)).extracting(StatusReply::getValue).containsExactly(2L, 5L, 5L, 5L);

    cluster.isolate("a");
    actor.tell(ReplicatedRequest.state(ReadConsistency.local(), replies.actor));
    assertThat(replies.await(5).get(4).getValue()).isEqualTo(5);
    cluster.heal();

    var stopped = cluster.on("a", system -> counters.get(0).member().stop(LIMIT));
    cluster.await("the stop", LIMIT, stopped);
    actor.tell(ReplicatedRequest.valueCommand(1L, replies.actor));
    assertThat(failure(replies.await(6).get(5)).mayBeDone()).isFalse();
  }
}

package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.simulated.Ledger.Json;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a caller is told "not done" only if a handler has left the state unchanged. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class RefusalsTest {
  record Counts(@JsonProperty("all") TreeMap<String, Long> all) implements Json {}

  record Missing(@JsonProperty("amount") long amount) implements Json {}

  /** Counts in place if it is told to, and then ends in the given way. */
  record Count(@JsonProperty("changes") boolean changes, @JsonProperty("end") String end)
      implements Command<Long>, Json {}

  /** Its handler adds the key that it does not find. */
  record Careless(@JsonProperty("key") String key) implements Query<Long>, Json {}

  private static final class Counter extends Replicated<Counts> {
    Counter() {
      super(GROUP);
    }

    @Override
    protected Counts emptyState() {
      return new Counts(new TreeMap<>(Map.of("n", 0L)));
    }

    @Override
    protected Handlers<Counts> handlers() {
      return newHandlers()
          .onCommand(Count.class, Counter::count)
          .onQuery(Careless.class, (state, q) -> state.all().computeIfAbsent(q.key(), key -> 0L));
    }

    private static Update<Counts, Long> count(Counts state, Count command) {
      long count = state.all().merge("n", command.changes() ? 1L : 0L, Long::sum);
      return switch (command.end()) {
        case "refuse" -> Update.refuse(new Missing(5));
        case "unbound reason" -> Update.refuse(List.of(5));
        case "throw" -> throw new IllegalArgumentException("not now");
        case "parseLong" -> Update.of(state, Long.parseLong("1,50"));
        case "valueOf" -> Update.of(state, (long) DayOfWeek.valueOf("monday").getValue());
        case "toMap" ->
            Update.of(
                state, (long) Stream.of(1, 1).collect(Collectors.toMap(k -> k, k -> k)).size());
        default -> Update.of(state, count);
      };
    }
  }

  private final Map<String, ReplicatedRef<Counts>> refs = new HashMap<>();
  private final List<AutoCloseable> started = new ArrayList<>();

  private ApplicationCluster start(int processes) {
    ApplicationCluster cluster =
        ApplicationTestKit.of(system ->
                refs.put(
                    system.settings().config().getString("pekko-raft.node.id"),
                    PekkoRaft.get(system).start(new Counter())))
            .processes(processes)
            .config(Ledger.BINDING)
            .strict()
            .start();
    started.add(cluster);
    return cluster;
  }

  @AfterEach
  void end() throws Exception {
    started.get(0).close();
  }

  private <T> T call(
      ApplicationCluster cluster,
      String at,
      Function<ReplicatedRef<Counts>, CompletionStage<T>> call) {
    var stage = cluster.on(at, system -> call.apply(Objects.requireNonNull(refs.get(at))));
    return cluster.await("an answer", TIMEOUT.multipliedBy(2), stage);
  }

  private RaftRequestException failure(
      ApplicationCluster cluster, Function<ReplicatedRef<Counts>, CompletionStage<?>> call) {
    Throwable thrown = call(cluster, "a", ref -> call.apply(ref).handle((reply, e) -> e));
    return (RaftRequestException) Objects.requireNonNull(thrown.getCause());
  }

  @Test
  void a_refusal_reaches_its_caller_with_its_reason_also_in_a_retry_and_in_another_process() {
    ApplicationCluster cluster = start(3);
    for (int attempt = 0; attempt < 2; attempt++) {
      var refused = failure(cluster, ref -> ref.askOnce("k", TIMEOUT, new Count(false, "refuse")));
      var serialization = SerializationExtension.get(cluster.system("b"));
      Object sent = StatusReply.error(refused);
      var serializer = serialization.findSerializerFor(sent);
      var arrived =
          (StatusReply<?>)
              serialization
                  .deserialize(
                      serialization.serialize(sent).get(),
                      serializer.identifier(),
                      Serializers.manifestFor(serializer, sent))
                  .get();
      for (var one : List.of(refused, (RaftRequestException) arrived.getError())) {
        assertThat(one.mayBeDone()).isFalse();
        assertThat(one.refusal(Missing.class)).contains(new Missing(5));
        assertThat(one.refusal(String.class)).isEmpty();
        assertThat(one).hasMessageEndingWith("$Missing");
      }
    }
    assertThat(failure(cluster, ref -> ref.ask(new Count(false, "throw"))).mayBeDone()).isFalse();

    List<?> errors = cluster.expectError(IllegalArgumentException.class);
    var unbound = failure(cluster, ref -> ref.ask(new Count(false, "unbound reason")));
    assertThat(unbound.mayBeDone()).isFalse();
    assertThat(unbound.refusal(Object.class)).isEmpty();
    assertThat(errors).isNotEmpty();
  }

  @Test
  void a_command_may_be_done_if_its_handler_has_changed_the_state_before_it_gave_up() {
    ApplicationCluster cluster = start(3);
    List<?> errors = cluster.expectError(RuntimeException.class);
    for (String end : List.of("refuse", "throw", "parseLong", "valueOf", "toMap")) {
      int known = errors.size();
      var failure = failure(cluster, ref -> ref.ask(new Count(true, end)));
      assertThat(failure.mayBeDone()).as(end).isTrue();
      assertThat(failure.refusal(Object.class)).isEmpty();
      assertThat(failure).hasMessageContaining("changed in place");
      assertThat(errors).hasSizeGreaterThan(known);
    }
    assertThat(this.<Long>call(cluster, "b", ref -> ref.ask(new Count(false, "")))).isEqualTo(5);
  }

  @Test
  void an_exception_of_the_jdk_is_reported_as_a_bug_even_if_the_state_is_unchanged() {
    ApplicationCluster cluster = start(1);
    List<?> errors = cluster.expectError(RuntimeException.class);
    for (String end : List.of("throw", "parseLong", "valueOf", "toMap")) {
      assertThat(failure(cluster, ref -> ref.ask(new Count(false, end))).refusal(Object.class))
          .isEmpty();
    }
    assertThat(errors).hasSize(3).noneMatch(error -> error.toString().contains("not now"));
  }

  @Test
  void a_member_undoes_the_change_of_a_query_that_it_answers_before_its_first_entry() {
    ApplicationCluster cluster = start(3);
    cluster.expectError(IllegalStateException.class);
    call(cluster, "a", ref -> ref.ask(new Count(true, "")));
    cluster.names().forEach(cluster::crash);
    cluster.start("a");
    assertThat(failure(cluster, ref -> ref.read(new Careless("other"), ReadConsistency.local())))
        .hasMessageContaining("Careless has changed the state");

    cluster.elapse(Duration.ofSeconds(5));
    assertThat(call(cluster, "a", ref -> ref.state(ReadConsistency.local())).all())
        .containsOnlyKeys("n");
    cluster.start("b");
    assertThat(this.<Long>call(cluster, "a", ref -> ref.ask(new Count(true, "")))).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void a_member_undoes_the_change_of_a_query_and_refuses_that_query_from_then_on(int members) {
    ApplicationCluster cluster = start(members);
    List<?> errors = cluster.expectError(IllegalStateException.class);
    call(cluster, "a", ref -> ref.ask(new Count(true, "")));
    assertThat(this.<Long>call(cluster, "a", ref -> ref.read(new Careless("n")))).isEqualTo(1);
    assertThat(failure(cluster, ref -> ref.read(new Careless("other"))))
        .hasMessageContaining("Careless has changed the state");

    cluster.elapse(Duration.ofSeconds(5));
    assertThat(this.<Long>call(cluster, "a", ref -> ref.ask(new Count(true, "")))).isEqualTo(2);
    assertThat(failure(cluster, ref -> ref.read(new Careless("other"))))
        .hasMessageContaining("refuses that query");
    assertThat(call(cluster, "a", ReplicatedRef::state).all()).isEqualTo(Map.of("n", 2L));
    assertThat(call(cluster, "a", ref -> ref.member().status()).reason()).contains("Careless");
    assertThat(Set.copyOf(errors)).hasSize(1);
  }
}

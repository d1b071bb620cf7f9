package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.compatibility.BuildVerdict;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import io.pekkoraft.values.ChangedValueException;
import io.pekkoraft.values.UnchangedValues;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests each way that a value can take, with values that Jackson would change. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
final class ChangedValuesTest {
  private static final String EVENING = "2027-03-01T19:30-08:00";
  private static final OffsetDateTime TIME = OffsetDateTime.parse(EVENING);
  private static final AtomicInteger CALLS = new AtomicInteger();

  record Book(OffsetDateTime arrival) implements Command<String>, Ledger.Json {}

  record DayOf(OffsetDateTime asked) implements Query<String>, Ledger.Json {}

  record Confirm(String time) implements Command<Meeting>, Ledger.Json {}

  record Meeting(OffsetDateTime begins) implements Ledger.Json {}

  /** Every third member replies with an ordered set, and the others with an equal unordered one. */
  record ListNames() implements Command<Names>, Ledger.Json {}

  record Names(Set<String> all) implements Ledger.Json {}

  record Not(@Nullable Not rule) implements Command<String>, Ledger.Json {}

  record Booked(List<String> days) implements Ledger.Json {}

  record Auction(TreeMap<Long, String> bids) implements Ledger.Json {}

  private static final class Hotel extends Replicated<Booked> {
    Hotel() {
      super(GROUP);
    }

    @Override
    protected Booked emptyState() {
      return new Booked(new ArrayList<>());
    }

    @Override
    protected Handlers<Booked> handlers() {
      return newHandlers()
          .onCommand(Book.class, (state, book) -> book(state, book.arrival().toLocalDate(), "done"))
          .onCommand(
              Confirm.class,
              (state, it) -> book(state, it.time(), new Meeting(OffsetDateTime.parse(it.time()))))
          .onCommand(
              ListNames.class,
              (state, list) -> {
                boolean isOrdered = CALLS.incrementAndGet() % 3 == 0;
                Set<String> names = isOrdered ? new LinkedHashSet<>() : new HashSet<>();
                names.addAll(List.of("ann", "bob"));
                return Update.of(state, new Names(names));
              })
          .onCommand(Not.class, (state, not) -> Update.of(state, "read"))
          .onQuery(DayOf.class, (state, query) -> query.asked().toLocalDate().toString());
    }

    private static <R> Update<Booked, R> book(Booked state, Object day, R reply) {
      state.days().add(day.toString());
      return Update.of(state, reply);
    }
  }

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Booked>> refs =
      new IdentityHashMap<>();
  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
                  system -> refs.put(system, PekkoRaft.get(system).start(new Hotel())))
              .config(Ledger.BINDING)
              .toleratingLossyStates()
              .lenient());
  private final ActorSystem<?> system = group.cluster.system("a");
  private final ReplicatedRef<Booked> hotel = Objects.requireNonNull(refs.get(system));

  @AfterAll
  void close() {
    group.close();
  }

  private <T> T answer(Supplier<CompletionStage<T>> request) {
    return group.ask("a", member -> request.get());
  }

  private RaftRequestException failure(Supplier<CompletionStage<?>> request) {
    Throwable thrown = answer(() -> request.get().handle((reply, failed) -> failed));
    assertThat(thrown).hasCauseInstanceOf(RaftRequestException.class);
    return (RaftRequestException) Objects.requireNonNull(thrown.getCause());
  }

  private List<String> days() {
    return answer(hotel::state).days();
  }

  @Test
  void a_command_or_a_query_is_refused_with_its_field_and_without_its_content() {
    List<String> before = days();
    RaftRequestException refused = failure(() -> hotel.ask(new Book(TIME)));
    assertThat(refused.mayBeDone()).isFalse();
    assertThat(refused).hasMessageContaining("Book.arrival").hasMessageNotContaining("2027");
    assertThat(days()).isEqualTo(before);
    assertThat(failure(() -> hotel.read(new DayOf(TIME)))).hasMessageContaining("DayOf.asked");
  }

  @Test
  void a_command_whose_reply_would_change_is_reported_as_applied() {
    RaftRequestException withheld = failure(() -> hotel.ask(new Confirm(EVENING)));
    assertThat(withheld.mayBeDone()).isTrue();
    assertThat(withheld)
        .hasMessageContainingAll("was applied", "Meeting.begins")
        .hasMessageNotContaining("\uFFFD");
    assertThat(days()).contains(EVENING);
  }

  @Test
  void a_member_that_withholds_a_reply_does_not_differ_from_those_that_give_it() {
    answer(() -> hotel.ask(new ListNames()).handle((reply, failed) -> "ended"));
    group.cluster.elapse(Duration.ofSeconds(2));
    assertThat(CALLS).hasValue(3);
    assertThat(group.cluster.names()).allMatch(at -> group.status(at).reason().isEmpty());
  }

  @Test
  void a_command_that_an_earlier_release_has_accepted_keeps_its_result() {
    byte[] unchecked = Codec.serialization(system, Object.class).toBytes(new Book(TIME));
    group.ask("a", member -> member.propose(ReplicatedInternals.commandWith(unchecked), TIMEOUT));
    assertThat(days()).contains("2027-03-02");
  }

  @Test
  void a_structure_and_a_typed_client_refuse_before_they_send() {
    var structures = group.cluster.on("a", it -> RaftStructures.of(it, group.member("a"), TIMEOUT));
    var map = structures.map("meetings", Codec.serialization(system, Meeting.class));
    var typed =
        TypedRaftClient.of(
            group.member("a"),
            Codecs.serialization(system, Meeting.class, Meeting.class, Long.class));
    Meeting meeting = new Meeting(TIME);
    assertThat(
            List.of(
                answer(() -> map.put("board", meeting)),
                answer(() -> map.step().put("board", meeting).commit(TIMEOUT)),
                answer(() -> typed.propose(meeting, TIMEOUT)),
                answer(() -> typed.read(meeting, ReadConsistency.local(), TIMEOUT))))
        .allSatisfy(it -> assertThat(it.toString()).contains("Rejected", "Meeting.begins"));
  }

  @Test
  void a_typed_state_machine_refuses_a_read_whose_answer_would_change() {
    var codecs = Codecs.serialization(system, Long.class, Long.class, Meeting.class);
    var machine = new Meetings(codecs);
    assertThatThrownBy(() -> machine.query(codecs.queries().toBytes(1L)))
        .hasMessageContaining("Meeting.begins");
  }

  @Test
  void a_typed_state_machine_withholds_a_changed_answer_in_a_result_of_the_same_size() {
    var codecs = Codecs.serialization(system, Long.class, Long.class, Meeting.class);
    var context =
        (CommandContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CommandContext.class},
                (proxy, method, arguments) -> method.getName().equals("index") ? 1L : false);
    byte[] result = new Meetings(codecs).apply(context, codecs.commands().toBytes(1L));
    assertThatThrownBy(() -> codecs.answer(new Outcome.Committed(1, result)))
        .hasMessageContainingAll("the command is done", "would change its answer");
    assertThat(result).hasSize(1 + codecs.answers().toBytes(new Meeting(TIME)).length);
  }

  private static final class Meetings extends TypedStateMachine<Long, Long, Meeting> {
    Meetings(Codecs<Long, Long, Meeting> codecs) {
      super(codecs);
    }

    @Override
    protected Meeting onCommand(CommandContext context, Long command) {
      return new Meeting(TIME);
    }

    @Override
    protected Meeting onQuery(Long query) {
      return new Meeting(TIME);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void an_empty_state_that_would_change_does_not_start() {
    var empty = new Auction(new TreeMap<>(Comparator.reverseOrder()));
    var auction = Replicated.of("auction", empty, Long.class, (state, bid) -> state);
    assertThatThrownBy(() -> auction.stateMachine(system))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("Auction.bids", "comparator", "already has data");
  }

  @Test
  void the_compatibility_check_passes_no_state_and_no_reply_that_would_change() {
    var meetings =
        Replicated.of(
            "meetings",
            new Names(Set.of()),
            String.class,
            (state, name) -> new Names(new LinkedHashSet<>(List.of(name))));
    assertThatThrownBy(() -> BuildVerdict.of(meetings, List.of("ann"), null, system))
        .hasMessageContainingAll("is not safe", "the state", "Names.all");
    var confirmations =
        Replicated.of(
            "confirmations",
            new Meeting(OffsetDateTime.parse("2027-03-01T00:00Z")),
            String.class,
            (state, time) -> new Meeting(OffsetDateTime.parse(time)));
    assertThatThrownBy(() -> BuildVerdict.of(confirmations, List.of(EVENING), null, system))
        .hasMessageContainingAll("is not safe", "the reply", "Meeting.begins");
  }

  @Test
  void a_command_from_a_large_stack_is_read_on_a_small_one() {
    Not rule = new Not(null);
    for (int level = 0; level < 900; level++) {
      rule = new Not(rule);
    }
    Not deep = rule;
    Function<Object, byte[]> writer = ReplicatedInternals.commandWriter(new Hotel(), system);
    Function<byte[], Object> reader = ReplicatedInternals.commandReader(system);
    byte[] bytes = onStack(16 << 20, () -> writer.apply(deep));
    assertThat(onStack(1 << 17, () -> reader.apply(bytes).getClass())).isEqualTo(Not.class);
    assertThat(onStack(1 << 17, () -> writer.apply(deep))).isEqualTo(bytes);
  }

  private static <T> T onStack(int bytes, Supplier<T> code) {
    return CompletableFuture.supplyAsync(code, task -> new Thread(null, task, "", bytes).start())
        .join();
  }

  record Counted(long amount, List<String> tags) implements Ledger.Json {
    static final AtomicInteger CREATED = new AtomicInteger();

    Counted {
      CREATED.incrementAndGet();
    }
  }

  record Cents(long amount) implements Ledger.Json {
    Cents {
      amount *= 100;
    }
  }

  @Test
  void a_plain_record_is_not_read_back_once_its_first_values_have_passed() {
    Codec<Object> codec = Codec.serialization(system, Object.class);
    Counted plain = new Counted(1, List.of("a"));
    Meeting inUtc = new Meeting(OffsetDateTime.parse("2027-03-01T00:00Z"));
    for (int i = 0; i < 300; i++) {
      for (Object value : List.of(plain, inUtc, "text")) {
        var unused = UnchangedValues.toBytes(codec, value);
      }
      assertThatThrownBy(() -> UnchangedValues.toBytes(codec, new Cents(1)))
          .hasMessageContaining("Cents.amount");
    }
    assertThat(Counted.CREATED).hasValue(1 + 100);
    for (Object changing : List.of(new Meeting(TIME), "a\uD83D")) {
      assertThatThrownBy(() -> UnchangedValues.toBytes(codec, changing))
          .isInstanceOf(ChangedValueException.class);
    }
  }
}

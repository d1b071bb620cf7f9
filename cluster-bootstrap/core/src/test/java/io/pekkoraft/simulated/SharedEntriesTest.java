package io.pekkoraft.simulated;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.simulated.Steps.Kind;
import io.pekkoraft.simulated.Steps.Step;
import io.pekkoraft.simulated.Steps.Taken;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that commands which share a log entry behave as if each had its own. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class SharedEntriesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final String CLIENT = "d";
  private static final int BURST = 40;

  private final Map<String, ReplicatedRef<Taken>> refs = new HashMap<>();
  private final Map<Integer, String> effectIds = new HashMap<>();
  private @Nullable ApplicationCluster started;

  private void start(UnaryOperator<ApplicationTestKit> options) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> {
          PekkoRaft raft = PekkoRaft.get(system);
          String name = system.address().getHost().orElseThrow();
          Steps steps = new Steps(effectIds, name.equals("c"));
          refs.put(name, raft.isMember() ? raft.start(steps) : raft.connect(steps));
        });
    started = options.apply(AlarmProcesses.withClient(kit)).start();
    cluster().names().forEach(process -> assertThat(taken(process)).isEmpty());
    cluster().names().forEach(this::getSmallReply);
  }

  /** A class of commands goes alone until it has had a reply. */
  private void getSmallReply(String process) {
    assertThat(outcomes(send(process, 1, id -> new Step(0, Kind.REFUSED))))
        .hasOnlyElementsOfType(Outcome.Rejected.class);
  }

  private ApplicationCluster cluster() {
    return requireNonNull(started);
  }

  @AfterEach
  void end() {
    cluster().close();
  }

  private <T> T on(String process, Function<ReplicatedRef<Taken>, T> code) {
    return cluster().on(process, _ -> code.apply(requireNonNull(refs.get(process))));
  }

  private <T> T call(String process, Function<ReplicatedRef<Taken>, CompletionStage<T>> request) {
    return cluster().await("an answer", LIMIT, on(process, request));
  }

  private List<CompletableFuture<Object>> send(String process, int count, IntFunction<Step> steps) {
    return on(process, ref -> send(ref, count, steps));
  }

  /** Sends the steps from 1 to {@code count} at once. Each ends with its reply or its outcome. */
  private static List<CompletableFuture<Object>> send(
      ReplicatedRef<Taken> ref, int count, IntFunction<Step> steps) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id ->
            ref.ask(steps.apply(id))
                .<Object>handle((reply, thrown) ->
                    thrown == null
                        ? reply
                        : ((RaftRequestException) Completions.cause(thrown)).outcome())
                .toCompletableFuture())
        .toList();
  }

  private List<Object> outcomes(List<CompletableFuture<Object>> sent) {
    return sent.stream().map(one -> cluster().await("an outcome", LIMIT, one)).toList();
  }

  private static IntFunction<Step> plainBut(Kind kind, Integer... ids) {
    return id -> new Step(id, List.of(ids).contains(id) ? kind : Kind.PLAIN);
  }

  private static List<Integer> upTo(int last, Integer... but) {
    return IntStream.rangeClosed(1, last).boxed().filter(id -> !List.of(but).contains(id)).toList();
  }

  private List<Integer> taken(String process) {
    return call(process, ReplicatedRef::state).ids();
  }

  private RaftStatus status(String member) {
    return call(member, ref -> ref.member().status());
  }

  private String leader() {
    return requireNonNull(status("a").leader()).value();
  }

  private String follower() {
    return leader().equals("a") ? "b" : "a";
  }

  /** Sends a burst that must succeed, and returns how many entries it has taken. */
  private long entriesOfBurst(String process, int count, Kind kind) {
    String leader = leader();
    long before = status(leader).commitIndex();
    assertThat(outcomes(send(process, count, id -> new Step(id, kind))))
        .hasOnlyElementsOfType(String.class);
    return status(leader).commitIndex() - before;
  }

  private Outcome skip(long index, long hash) {
    return call(leader(), ref -> ref.member().skip(index, hash, LIMIT));
  }

  private StoppedApplying skipAtLeader() {
    cluster().elapse(Duration.ofSeconds(2));
    StoppedApplying stop = requireNonNull(status(leader()).stopped());
    assertThat(skip(stop.index(), stop.chainHash())).isInstanceOf(Outcome.Committed.class);
    return stop;
  }

  @Test
  void a_burst_takes_few_entries_and_keeps_its_order_wherever_it_is_sent() {
    start(kit -> kit);
    for (String process : List.of(leader(), follower(), CLIENT)) {
      int before = taken(process).size();

      assertThat(entriesOfBurst(process, 600, Kind.PLAIN)).as(process).isLessThan(30);

      assertThat(taken(process).subList(before, before + 600)).isEqualTo(upTo(600));
    }
  }

  @Test
  void each_command_has_its_own_reply_or_refusal() {
    start(kit -> kit);

    List<Object> outcomes = outcomes(send(CLIENT, BURST, plainBut(Kind.REFUSED, 20)));

    assertThat(outcomes.get(19)).isInstanceOf(Outcome.Rejected.class);
    assertThat(outcomes.stream().filter(String.class::isInstance))
        .isEqualTo(upTo(BURST - 1).stream().map(String::valueOf).toList());
  }

  @Test
  void each_command_ends_at_its_own_deadline() {
    start(kit -> kit);
    cluster().isolate(CLIENT);
    Duration soon = Duration.ofSeconds(1);
    var both =
        on(
            CLIENT,
            ref ->
                List.of(
                    send(ref.withTimeout(LIMIT), BURST, plainBut(Kind.PLAIN)),
                    send(ref.withTimeout(soon), BURST, plainBut(Kind.REFUSED, 1)),
                    send(ref.withTimeout(LIMIT), BURST, plainBut(Kind.PLAIN))));

    cluster().elapse(soon.plusMillis(100));
    assertThat(both.get(1)).allMatch(CompletableFuture::isDone);
    cluster().calm();

    assertThat(outcomes(both.get(0))).hasOnlyElementsOfType(String.class);
    assertThat(outcomes(both.get(2))).hasOnlyElementsOfType(String.class);
  }

  @Test
  void commands_take_effect_once_although_their_answer_is_lost_with_the_leader() {
    start(kit -> kit);
    String leader = leader();
    String follower = follower();
    long before = status(leader).commitIndex();
    var sent = send(CLIENT, BURST, plainBut(Kind.EFFECT, BURST));
    cluster().cutOneWay(leader, CLIENT);
    cluster().await("the last step", LIMIT, () -> effectIds.containsKey(BURST));
    assertThat(sent.getLast()).isNotDone();

    cluster().crash(leader);

    assertThat(outcomes(sent)).doesNotHaveDuplicates().hasOnlyElementsOfType(String.class);
    assertThat(taken(follower)).containsExactlyInAnyOrderElementsOf(upTo(BURST));
    assertThat(status(follower).commitIndex() - before).isLessThan(BURST);
  }

  @Test
  void commands_go_alone_while_a_member_lacks_the_feature() {
    start(kit -> kit.config("c", "pekko-raft.without-features = [shared-entries]"));

    assertThat(entriesOfBurst(CLIENT, BURST, Kind.PLAIN)).isEqualTo(BURST + 2); // two refusals
    assertThat(entriesOfBurst(CLIENT, BURST, Kind.PLAIN)).isEqualTo(BURST);

    assertThat(taken("c")).hasSize(2 * BURST);
  }

  @Test
  void commands_go_alone_if_they_are_too_large_together() {
    start(kit -> kit.config("pekko-raft.max-command-bytes = 1KiB"));

    assertThat(entriesOfBurst(follower(), 30, Kind.PLAIN)).isEqualTo(30);
  }

  @Test
  void commands_with_large_replies_go_alone() {
    start(kit -> kit);
    assertThat(entriesOfBurst(CLIENT, 1, Kind.LARGE_REPLY)).isOne();

    assertThat(entriesOfBurst(CLIENT, 12, Kind.LARGE_REPLY)).isEqualTo(12);
  }

  @Test
  void fewer_commands_share_an_entry_after_some_quiet_seconds() {
    start(kit -> kit);
    cluster().elapse(Duration.ofSeconds(5));

    assertThat(entriesOfBurst(CLIENT, 8 + 4 * 7, Kind.PLAIN)).isEqualTo(8 + 4);
  }

  @Test
  void commands_share_entries_again_when_their_replies_have_become_small() {
    start(kit -> kit);
    assertThat(entriesOfBurst(CLIENT, 1, Kind.LARGE_REPLY)).isOne();
    cluster().elapse(Duration.ofSeconds(3));
    getSmallReply(CLIENT);

    assertThat(entriesOfBurst(CLIENT, 12, Kind.PLAIN)).isEqualTo(8 + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pekko-raft.without-features = [shared-entries]"})
  void max_requests_counts_commands_and_closing_answers_those_that_were_admitted(String settings) {
    start(kit -> kit.config(settings).config(CLIENT, "pekko-raft.max-requests = 30"));

    List<Object> outcomes =
        outcomes(
            on(
                CLIENT,
                ref -> {
                  var sent = send(ref, BURST, plainBut(Kind.PLAIN));
                  ref.close();
                  return sent;
                }));

    assertThat(outcomes.subList(0, 30)).hasOnlyElementsOfType(String.class);
    assertThat(outcomes.subList(30, BURST)).hasOnlyElementsOfType(Outcome.Overloaded.class);
  }

  @Test
  void a_skip_leaves_out_only_the_command_that_failed() {
    start(ApplicationTestKit::lenient);
    var unused =
        send(CLIENT, BURST, id -> new Step(id, id == 20 || id == 30 ? Kind.POISON : Kind.EFFECT));

    StoppedApplying first = skipAtLeader();
    StoppedApplying second = skipAtLeader();

    assertThat(second.index()).isEqualTo(first.index());
    assertThat(first.cause()).contains("at step 20");
    assertThat(second.cause()).contains("at step 30");
    assertThat(skip(first.index(), first.chainHash())).asString().contains("skipped already");
    assertThat(skip(first.index(), first.chainHash() + 1))
        .asString()
        .contains("another chain hash");
    cluster().elapse(Duration.ofSeconds(2));
    assertThat(effectIds).containsOnlyKeys(upTo(BURST, 20, 30));
    // The first eight commands have gone alone, and the skip leaves a gap in the numbers.
    assertThat(effectIds.get(19)).endsWith("-" + first.index() + "-11000000");
    assertThat(effectIds.get(21)).endsWith("-" + first.index() + "-13000000");
    MEMBERS.forEach(cluster()::crash);
    MEMBERS.forEach(cluster()::start);
    assertThat(MEMBERS).allSatisfy(at -> assertThat(taken(at)).isEqualTo(upTo(BURST, 20, 30)));
  }

  @Test
  void a_skip_of_a_timer_leaves_out_no_command_of_its_entry() {
    start(ApplicationTestKit::lenient);
    String leader = leader();
    cluster().isolate(leader); // so that the next entry with a later time is a shared one
    var unusedAlone = send(leader, 8, plainBut(Kind.POISONED_TIMER, 8));
    cluster().elapse(Duration.ofMillis(5));
    var unusedShared = send(leader, BURST - 8, id -> new Step(8 + id, Kind.PLAIN));
    cluster().elapse(Duration.ofMillis(5));
    cluster().calm();

    assertThat(skipAtLeader().cause()).contains("at step -1");

    assertThat(MEMBERS).allSatisfy(at -> assertThat(taken(at)).isEqualTo(upTo(BURST)));
  }

  @Test
  void members_compare_the_reply_to_each_command() {
    start(ApplicationTestKit::lenient);

    var unused = outcomes(send(CLIENT, BURST, plainBut(Kind.IMPURE, 20)));
    cluster().elapse(Duration.ofSeconds(5));

    assertThat(status("c").reason()).contains("other results");
  }
}

package io.pekkoraft.structures;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how a change finds those who wait for it. */
class ChangesTest {
  private static final List<String> LETTERS = List.of("a", "b", "\0", "\n", "\uD83D\uDE00");

  private static final long STAMP = 7;
  private static final String CLIENT = new Poller(1, STAMP, STAMP).text();

  private final Random random = new Random(1);

  private List<String> names(int count, int longest) {
    return Stream.generate(() ->
            random
                .ints(random.nextInt(longest + 1), 0, LETTERS.size())
                .mapToObj(LETTERS::get)
                .collect(Collectors.joining()))
        .limit(count)
        .toList();
  }

  @Test
  void a_change_wakes_exactly_the_waiters_for_its_prefixes_in_the_order_of_their_arrival() {
    for (int round = 0; round < 300; round++) {
      Changes changes = new Changes();
      List<String> prefixes = names(40, 4);
      List<Integer> woken = new ArrayList<>();
      IntStream.range(0, 40).forEach(i -> changes.add(prefixes.get(i), () -> woken.add(i)));
      List<String> touched = names(3, 5);

      changes.tell(1, touched);

      assertThat(woken)
          .isEqualTo(
              IntStream.range(0, 40)
                  .filter(i -> touched.stream().anyMatch(name -> name.startsWith(prefixes.get(i))))
                  .boxed()
                  .toList());
    }
  }

  @Test
  void any_number_of_prefixes_fits_into_a_query_and_covers_all_waiters() {
    for (int count : List.of(1, 5, 300, 3000)) {
      List<String> awaited = names(count, 600).stream().map(name -> "map/" + name).toList();
      Query sent = new Query(Query.Kind.CHANGED, Prefixes.covering(awaited).text(), CLIENT, 0);

      Prefixes received = Prefixes.parse(Layout.query(Layout.query(sent)).text());

      assertThat(awaited).allMatch(received::cover);
      assertThat(received.cover("other/a")).isFalse();
    }
  }

  @Test
  void a_poll_names_the_missed_changes_with_its_prefixes_or_says_that_it_cannot() {
    Log log = new Log();
    log.put("a/1", "");
    log.put("b/1", "");
    log.acquire(1, "owner", 1, Log.SECOND);
    log.put("a/2", "");
    String prefixes = Prefixes.covering(List.of("a/", Changes.lock("lock"))).text();

    Answer missed = log.ask(Query.Kind.CHANGED, prefixes, CLIENT, 1);
    assertThat(missed.numbers()).containsExactly(4L, STAMP);
    assertThat(missed.items())
        .extracting(Answer.Item::key)
        .containsExactlyInAnyOrder("a/2", Changes.lock("lock"));

    assertThat(status(log, prefixes, 5)).as("an index of another log").isEqualTo("FORGOTTEN");
    for (int i = 0; i < StructuresLimits.MAX_ITEMS; i++) {
      log.put("b/1", "");
    }
    assertThat(status(log, prefixes, 3)).as("before the recent changes").isEqualTo("FORGOTTEN");
    assertThat(status(log, prefixes, 4)).isEqualTo("DONE");
    log.restart();
    assertThat(status(log, prefixes, 1003)).as("before the snapshot").isEqualTo("FORGOTTEN");
    assertThat(status(log, prefixes, 1004)).isEqualTo("DONE");
    Answer ofOtherState = log.ask(Query.Kind.CHANGED, prefixes, new Poller(1, 8, 9).text(), 1004);
    assertThat(ofOtherState).isEqualTo(Answer.of(Answer.Status.FORGOTTEN, 1004L, STAMP));
  }

  @Test
  void a_lock_with_the_longest_name_wakes_a_remote_waiter() {
    String name = "x".repeat(StructuresLimits.MAX_NAME_BYTES);
    Log log = new Log();
    log.apply(1, new Command.Acquire(name, "owner", 1, 0, 0, 0));
    String prefixes = Prefixes.covering(List.of(Changes.lock(name))).text();

    assertThat(prefixes.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(StructuresLimits.MAX_NAME_BYTES);
    assertThat(status(log, prefixes, 0)).isEqualTo("FORGOTTEN");
  }

  private static String status(Log log, String prefixes, long after) {
    return log.ask(Query.Kind.CHANGED, prefixes, CLIENT, after).status().name();
  }
}

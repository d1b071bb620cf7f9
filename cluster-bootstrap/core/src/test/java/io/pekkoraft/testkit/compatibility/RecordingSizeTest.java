package io.pekkoraft.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.compatibility.Releases.Cbor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A recording stays small enough for a review. */
@Tag("slow")
class RecordingSizeTest {
  private static final Releases RELEASES = new Releases("");

  @AfterAll
  static void terminate() {
    RELEASES.close();
  }

  record Submit(String job) implements Command<Done>, Cbor {}

  record Jobs(long count, Map<String, Long> numbers, List<String> queue) implements Cbor {}

  /** Each command changes the state in three places, and some move all elements of a list. */
  private static final class Queue extends Replicated<Jobs> {
    Queue() {
      super("queue");
    }

    @Override
    protected Jobs emptyState() {
      return new Jobs(0, Map.of(), List.of());
    }

    @Override
    protected Handlers<Jobs> handlers() {
      return newHandlers()
          .onCommand(
              Submit.class,
              (jobs, submit) -> {
                Map<String, Long> numbers = new TreeMap<>(jobs.numbers());
                numbers.put(submit.job(), jobs.count());
                List<String> queue = new ArrayList<>(jobs.queue());
                queue.add(submit.job());
                if (jobs.count() % 3 == 2) {
                  queue.removeFirst();
                }
                return Update.done(new Jobs(jobs.count() + 1, numbers, queue));
              });
    }
  }

  private static BuildVerdict check(@Nullable String recorded, int examples) {
    return RELEASES.check(
        recorded,
        new Queue(),
        IntStream.range(0, examples).mapToObj(i -> new Submit("job-" + i * 37 % 101)).toArray());
  }

  @Test
  void a_later_example_takes_no_more_room_than_an_early_one() {
    String few = check(null, 25).text();
    String many = check(few, 100).text();

    assertThat(many).startsWith(few.replace("\nend\n", "")).hasSizeLessThan(4 * few.length());
    assertThat(many.lines()).allMatch(line -> line.length() <= 100);
    assertThat(many)
        .contains(
            """
              command Submit {"job":"job-74"}
                reply Done
                state count = 3
                state numbers.job-74 = 2
                state queue loses "job-0"
                state queue gains "job-74" at 1
            """);
    assertThat(check(many, 100)).isEqualTo(new BuildVerdict(List.of(), many, List.of()));
  }

  @Test
  void a_long_value_is_spread_over_short_lines_and_read_again() {
    Submit example = new Submit("a, b\n      bytes [\uD83D\uDE00]".repeat(30) + "x".repeat(300));

    String text = RELEASES.check(null, new Queue(), example).text();

    assertThat(text.lines()).allMatch(line -> line.length() <= 100);
    assertThat(RELEASES.check(text, new Queue(), example))
        .isEqualTo(new BuildVerdict(List.of(), text, List.of()));
  }

  record Leaf(String marker) {}

  record Three<T>(T a, T b, T c) {}

  record Twig(Three<Leaf> parts, Leaf more) {}

  record Branch(Twig a, List<Twig> b, Map<String, Branch> c) {}

  record Tree(@Nullable Branch a, @Nullable Three<Branch> b) implements Cbor {}

  @Test
  void each_type_is_written_once_however_many_paths_lead_to_it() {
    Tree tree = new Tree(null, null);
    var definition = Replicated.of("trees", tree, Tree.class, (_, next) -> next);

    String text = RELEASES.check(null, definition, tree).text();

    assertThat(text)
        .containsOnlyOnce("marker: String")
        .containsOnlyOnce("more: see Leaf")
        .contains("$Tree: see Tree", "type Three: object", "type Three#2: object");
    assertThat(RELEASES.check(text, definition, tree))
        .isEqualTo(new BuildVerdict(List.of(), text, List.of()));
  }

  @Test
  void any_bytes_are_read_as_they_were_written() {
    Random random = new Random(1);
    ByteDelta writer = new ByteDelta();
    ByteDelta reader = new ByteDelta();
    List<Byte> bytes = new ArrayList<>();
    for (int round = 0; round < 1000; round++) {
      int from = random.nextInt(bytes.size() + 1);
      bytes.subList(from, Math.min(bytes.size(), from + random.nextInt(30))).clear();
      for (int added = random.nextInt(25); added > 0; added--) {
        bytes.add(from, (byte) random.nextInt(1 + round % 3));
      }
      byte[] array = new byte[bytes.size()];
      IntStream.range(0, array.length).forEach(i -> array[i] = bytes.get(i));
      RecordedValue value = RecordedValue.of(array);

      assertThat(reader.read(writer.write(value))).isEqualTo(value);
    }
  }
}

package io.pekkoraft.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.WakeUp;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlightRecorderTest {
  private static final GroupIdentity GROUP = new GroupIdentity("shop", "stock", 1);
  private static final Header HEADER =
      new Header(GROUP, NodeId.of("a"), 1, 1, NodeId.of("b"), 1, 1);

  private final FlightBudget budget = new FlightBudget();
  private final FlightRecorder recorder =
      new FlightRecorder(
          new TimeAndChance(() -> 0, new SplittableRandom(1)), GROUP, HEADER.from(), budget);
  private long sent;

  private List<Runnable> addMembers(int count) {
    return Stream.generate(budget::add).limit(count).toList();
  }

  private void send(int count) {
    for (int i = 0; i < count; i++) {
      recorder.sent(new Envelope(HEADER, new WakeUp(++sent)));
    }
  }

  private void assertHasNewest(int count) {
    assertThat(
            recorder.read().lines().stream()
                .map(line -> ((FlightRecord.Message) line).term())
                .toList())
        .isEqualTo(LongStream.rangeClosed(sent - count + 1, sent).boxed().toList());
  }

  @Test
  void a_record_keeps_the_newest_messages_and_has_less_room_while_the_process_has_more_members() {
    var unused = addMembers(4);
    send(10_000);
    assertHasNewest(8192);

    List<Runnable> others = addMembers(996);
    send(5);
    assertHasNewest(32);

    others.forEach(Runnable::run);
    send(100);
    assertHasNewest(132);
  }

  @Test
  void a_resignation_is_recorded_under_its_own_name() {
    var unused = addMembers(1);

    recorder.sent(new Envelope(HEADER, new Resignation(8)));

    assertThat(recorder.read().lines())
        .extracting(line -> ((FlightRecord.Message) line).kind())
        .containsExactly("Resignation");
  }
}

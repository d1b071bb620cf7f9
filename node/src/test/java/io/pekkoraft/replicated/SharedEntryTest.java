package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SharedCommands;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.machine.SharedContext;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the bytes of commands that share an entry, which logs store. */
final class SharedEntryTest {
  private static final String END = "c65a7ed0c0de5ea1";

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  @Test
  void commands_and_replies_keep_their_bytes() {
    List<byte[]> parts = List.of(hex("0a"), hex("0b0c"));
    byte[] commands = hex("c1 7fffffff 00000001 0a 00000002 0b0c" + END);
    byte[] replies = hex("d4 00000001 0a 00000002 0b0c");

    assertThat(SharedLayout.commands(parts)).isEqualTo(commands);
    assertThat(SharedLayout.commandsIn(commands)).containsExactlyElementsOf(parts);
    assertThat(SharedLayout.replies(parts)).isEqualTo(replies);
    assertThat(SharedLayout.repliesIn(replies)).containsExactlyElementsOf(parts);
  }

  @Test
  void the_mark_of_the_leader_and_the_hash_of_a_part_stay_the_same() {
    SessionRequest tick = new SessionRequest.Tick();
    byte[] marked = hex("06 0500000000000080");

    assertThat(SessionEntry.toPayload(tick.toBytes(), 5, true)).isEqualTo(marked);
    assertThat(SessionEntry.ofPayload(marked)).isEqualTo(new SessionEntry(tick, 5, true));
    assertThat(SkippedEntry.hashOfPart(1, 2)).isEqualTo(0x3c6ef372fe94f82bL);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "c1 7fffffff" + END,
        "c1 7fffffff 000000" + END,
        "c1 7fffffff 00000002 0a" + END,
        "c1 7fffffff ffffffff 0a" + END,
        "c1 7fffffff 00000001 0a 0000000000000000",
        "c1 00000001 00000001 0a" + END
      })
  void other_bytes_hold_no_commands(String digits) {
    assertThat(SharedLayout.commandsIn(hex(digits))).isEmpty();
  }

  @Test
  void an_entry_holds_no_more_commands_than_a_skip_can_name() {
    int most = SharedCommands.MAX_COMMANDS;

    assertThat(SharedLayout.commandsIn(SharedLayout.commands(Collections.nCopies(most, hex("0a")))))
        .hasSize(most);
    assertThat(
            SharedLayout.commandsIn(
                SharedLayout.commands(Collections.nCopies(most + 1, hex("0a")))))
        .isEmpty();
  }

  @Test
  void replies_of_the_size_of_the_largest_command_fit_into_one_result() {
    long largest = ConfigFactory.defaultReference().getBytes("pekko-raft.max-command-bytes");

    assertThat(SharedCommands.MAX_COMMANDS * largest).isLessThan(SharedEntry.MAX_REPLY_BYTES);
  }

  @Test
  void a_reply_without_room_is_replaced_and_later_ones_are_kept() {
    SharedContext skipsNothing =
        (SharedContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SharedContext.class},
                (_, _, _) -> true);
    byte[] large = ReplyLayout.replied(new byte[SharedEntry.MAX_REPLY_BYTES / 2]);
    byte[] small = ReplyLayout.replied(new byte[1]);

    byte[] result =
        SharedEntry.apply(skipsNothing, List.of(large, large, small), same -> same, () -> small);

    assertThat(SharedLayout.repliesIn(result).stream().map(ReplyLayout::isReplied))
        .containsExactly(true, false, true);
  }
}

package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.compatibility.BuildVerdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks changes of a state machine on bytes against its first release. */
class VisitorsCompatibilityTest {
  private static final List<byte[]> EXAMPLES =
      Stream.of("ann", "ann", "bob", "").map(name -> name.getBytes(UTF_8)).toList();

  private static class Released extends Visitors {
    @Override
    public int newestVersion() {
      return 1;
    }
  }

  private final String released = BuildVerdict.of(Released::new, EXAMPLES, null).text();

  private BuildVerdict check(Supplier<StateMachine> machine) {
    return BuildVerdict.of(machine, EXAMPLES, released);
  }

  @Test
  void a_new_version_is_compatible() {
    assertThat(check(Released::new)).isEqualTo(new BuildVerdict(List.of(), released, List.of()));
    assertThat(check(Visitors::new).findings()).isEmpty();
    assertThat(check(Visitors::new).additions()).containsExactly("version 2");
  }

  @Test
  void an_edit_without_a_version_names_the_command() {
    class Edited extends Released {
      @Override
      public byte[] apply(CommandContext context, byte[] command) {
        return command.length == 0 ? command : super.apply(context, command);
      }
    }
    assertThat(check(Edited::new).findings())
        .singleElement()
        .asString()
        .contains("The reply to the command (0 B) in version 1", "return 2 from newestVersion");
  }

  @Test
  void a_snapshot_must_keep_its_format_until_the_next_version() {
    class Longer extends Visitors {
      @Override
      public void writeSnapshot(OutputStream out) throws IOException {
        super.writeSnapshot(out);
        out.write(0);
      }
    }
    class Demanding extends Longer {
      @Override
      public void restore(InputStream in) throws IOException {
        super.restore(in);
        if (in.read() < 0) {
          throw new IOException("too short");
        }
      }
    }
    assertThat(check(Longer::new).findings())
        .singleElement()
        .asString()
        .contains("is written differently");
    assertThat(check(Demanding::new).findings())
        .singleElement()
        .asString()
        .contains("cannot load", "too short");
  }

  @Test
  void an_earlier_version_leaves_out_the_commands_at_which_it_throws() {
    class Picky extends Visitors {
      @Override
      public byte[] apply(CommandContext context, byte[] command) {
        if (context.version() == 1 && new String(command, UTF_8).equals("bob")) {
          throw new IllegalArgumentException("an unknown command");
        }
        if (context.version() == 1 && command.length == 0) {
          throw new AssertionError("an impossible command");
        }
        return super.apply(context, command);
      }
    }
    assertThat(BuildVerdict.of(Picky::new, EXAMPLES, null).text().split("\n\n", -1))
        .filteredOn(run -> run.contains("bob"))
        .extracting(run -> run.lines().findFirst().orElseThrow())
        .containsExactly("version 2", "one group in version 2");
  }

  /** Has a fee from version 2 on, which only version 3 tells. */
  private static final class WithFee extends Visitors {
    private final byte feeOfVersion2;
    private byte fee;

    WithFee(int feeOfVersion2) {
      this.feeOfVersion2 = (byte) feeOfVersion2;
    }

    @Override
    public int newestVersion() {
      return 3;
    }

    @Override
    public void useVersion(int version) {
      if (version == 2) {
        fee = feeOfVersion2;
      }
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return new byte[] {context.version() == 3 ? fee : 0};
    }
  }

  @Test
  void a_version_is_reached_through_all_earlier_ones_as_in_a_group() {
    String recorded = BuildVerdict.of(() -> new WithFee(1), EXAMPLES, null).text();

    assertThat(BuildVerdict.of(() -> new WithFee(2), EXAMPLES, recorded).findings())
        .singleElement()
        .asString()
        .contains("in version 3 has changed");
  }

  /** Converts its count when version 2 comes into force. */
  private static final class Converting extends Visitors {
    private final int factor;
    private int count;

    Converting(int factor) {
      this.factor = factor;
    }

    @Override
    public void useVersion(int version) {
      count *= version == 2 ? factor : 1;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return Integer.toString(++count).getBytes(UTF_8);
    }
  }

  @Test
  void a_version_is_also_checked_on_the_state_that_the_earlier_one_has_left() {
    String recorded = BuildVerdict.of(() -> new Converting(100), EXAMPLES, null).text();

    assertThat(BuildVerdict.of(() -> new Converting(100), EXAMPLES, recorded))
        .isEqualTo(new BuildVerdict(List.of(), recorded, List.of()));
    assertThat(BuildVerdict.of(() -> new Converting(1000), EXAMPLES, recorded).findings())
        .singleElement()
        .asString()
        .contains("in version 2 has changed", "recorded: \"401\"", "now:      \"4001\"");
  }
}

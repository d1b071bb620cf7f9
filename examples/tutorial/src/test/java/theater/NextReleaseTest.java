package theater;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.Compatibility;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import theater.Seats.Reserve;

/** The tutorial's last change. It is made in a subclass, so that the project has both releases. */
class NextReleaseTest {
  static class NextSeats extends Seats {
    // docs: begin cancel
    /** Frees a seat. The reply says whether it was taken. */
    public record Cancel(String seat) implements Command<Boolean>, CborSerializable {}

    private static Update<State, Boolean> cancel(State state, Cancel command) {
      Map<String, String> owners = new TreeMap<>(state.owners());
      boolean wasTaken = owners.remove(command.seat()) != null;
      return Update.of(new State(owners), wasTaken);
    }

    // docs: end

    @Override
    protected Handlers<State> handlers() {
      return super.handlers().fromVersion(2).onCommand(Cancel.class, NextSeats::cancel);
    }
  }

  @Test
  void a_new_command_comes_with_a_new_version() {
    var examples =
        List.of(
            new Reserve("1", "ann"),
            new Reserve("1", "bob"),
            new NextSeats.Cancel("1"),
            new NextSeats.Cancel("2"));
    Compatibility.check(new NextSeats(), examples, Path.of("src/test/resources/next-seats.txt"));
  }
}

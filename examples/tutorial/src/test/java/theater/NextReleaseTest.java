package theater;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.Compatibility;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import theater.Seats.Reserve;

/** The tutorial's last change. It is made in a subclass, so that the project has both releases. */
class NextReleaseTest {
  static class NextSeats extends Seats {
    // docs: begin hold
    /** Takes a seat for 15 minutes. */
    public record Hold(String seat, String customer) implements Command<String>, CborSerializable {}

    record Expire(String seat) implements Command<Done>, CborSerializable {}

    static Update<State, String> hold(State state, Hold hold, HandlerContext context) {
      if (!state.owners().containsKey(hold.seat())) {
        context.startTimer(hold.seat(), Duration.ofMinutes(15), new Expire(hold.seat()));
      }
      return reserve(state, new Reserve(hold.seat(), hold.customer()));
    }

    static Update<State, Done> expire(State state, Expire expire) {
      Map<String, String> owners = new TreeMap<>(state.owners());
      owners.remove(expire.seat());
      return Update.done(new State(owners));
    }

    // docs: end

    @Override
    protected Handlers<State> handlers() {
      return super.handlers()
          .fromVersion(2)
          .onCommand(Hold.class, NextSeats::hold)
          .onCommand(Expire.class, NextSeats::expire);
    }
  }

  @Test
  void a_new_command_comes_with_a_new_version() {
    var examples =
        List.of(
            new Reserve("1", "ann"),
            new Reserve("1", "bob"),
            new NextSeats.Hold("2", "eve"),
            new NextSeats.Expire("2"));
    Compatibility.check(new NextSeats(), examples, Path.of("src/test/resources/next-seats.txt"));
  }
}

package theater;

import io.pekkoraft.testkit.Compatibility;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import theater.Seats.Reserve;

class CompatibilityTest {
  @Test
  void this_build_can_replace_the_earlier_ones() {
    var examples = List.of(new Reserve("1", "ann"), new Reserve("1", "bob"));
    Compatibility.check(new Seats(), examples, Path.of("src/test/resources/seats.txt"));
  }
}

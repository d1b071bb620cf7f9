package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.testkit.Compatibility;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CompatibilityTest {
  @Test
  void this_build_can_replace_the_earlier_ones() {
    List<byte[]> examples =
        Stream.of("reserve lamp ann", "reserve lamp bob", "release lamp bob", "release lamp ann")
            .map(command -> command.getBytes(UTF_8))
            .toList();
    Compatibility.check(Inventory::new, examples, Path.of("src/test/resources/inventory.txt"));
  }
}

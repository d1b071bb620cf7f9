package io.pekkoraft.edits;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.edits.Builds.Build;
import io.pekkoraft.testkit.compatibility.BuildVerdict;
import io.pekkoraft.testkit.compatibility.Incompatibility;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives each of the {@link Edits} to the test kit's compatibility check. {@link PlayedEditsTest}
 * shows that their labels are right.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CheckedEditsTest {
  /**
   * The check cannot run the released code, so it does not know that this code ignores the field.
   * It refuses this safe edit until the user accepts it.
   */
  private static final Edit FALSE_ALARM =
      Edits.named("a removed field of a command that no handler uses");

  private Builds builds;

  @BeforeAll
  void compile(@TempDir Path directory) throws IOException {
    builds = new Builds(directory);
  }

  @AfterAll
  void close() {
    builds.close();
  }

  @ParameterizedTest
  @MethodSource("io.pekkoraft.edits.Builds#editsAndSerializers")
  void the_check_names_what_a_harmful_edit_harms_and_accepts_a_safe_one(
      Edit edit, String serializer) {
    BuildVerdict released = verdict(builds.before(edit, serializer), null);
    assertThat(released.findings()).isEmpty();

    try (Build next = builds.after(edit, serializer)) {
      List<Incompatibility> findings = verdict(next, released.text()).findings();

      String changes = findings.stream().map(Incompatibility::change).collect(joining("\n"));
      if (edit.isHarmful()) {
        assertThat(changes).contains(edit.concerned());
      } else if (edit.equals(FALSE_ALARM)) {
        assertThat(changes).contains("Order.note");
        assertThat(findings).singleElement().extracting(Incompatibility::waiver).isNotNull();
      } else {
        assertThat(changes).isEmpty();
      }
    }
  }

  private static BuildVerdict verdict(Build build, @Nullable String recorded) {
    return BuildVerdict.of(build.definition(), build.examples(), recorded, build.system());
  }
}

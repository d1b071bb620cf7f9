package io.pekkoraft.testkit.quality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QualityReportTest {
  @TempDir Path project;

  private void figures(String column, String part, String... lines) throws IOException {
    Path directory = Files.createDirectories(project.resolve("testkit/target/quality/" + column));
    Files.writeString(
        directory.resolve(part + ".txt"), part + "\n" + String.join("\n", lines) + "\n");
  }

  @Test
  void figures_of_the_verify_run_and_the_soak_run_appear_as_two_columns_of_one_table()
      throws IOException {
    figures("verify", "Swarm", "seeds = 1,500", "violations = 0");
    figures("soak", "Swarm", "seeds = 50,000");
    String report = QualityReport.make(project, List.of("processors=2"));
    assertThat(report)
        .contains("## Swarm\n\n| measure | verify | soak |\n")
        .contains("| seeds | 1,500 | 50,000 |\n| violations | 0 |  |\n")
        .contains("## The run itself\n")
        .contains("| processors | 2 | 2 |\n");
  }

  @Test
  void a_figure_that_would_break_the_file_format_is_refused() {
    QualityFigures figures = QualityFigures.of("Swarm");
    assertThatThrownBy(() -> figures.add("a=b", 1)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> figures.add("a", "b\nc")).isInstanceOf(IllegalArgumentException.class);
  }
}

package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.config.PluginReport;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests the start of an application that is migrating from the JDBC journal, and still has the JDBC
 * plug-in on its class path.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class HalfFinishedMoveTest {
  private static final String INCLUDES =
      """
      include classpath("pekko-raft-journal.conf")
      include classpath("pekko-raft-cluster.conf")
      """;
  private static final String REDIRECTED = "jdbc-read-journal = ${pekko-raft.journal.query}\n";

  private static List<String> logged(Level level, Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(PluginReport.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.setLevel(level);
    logger.setAdditive(false);
    logger.addAppender(lines);
    try {
      action.run();
    } finally {
      logger.detachAppender(lines);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private List<String> warnings(String settings) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(INCLUDES + settings));
    return logged(Level.WARN, () -> PluginReport.check(config, getClass().getClassLoader()));
  }

  private static void start(String settings) {
    ApplicationTestKit.of(system -> {}).config(INCLUDES + settings).start().close();
  }

  @Test
  void each_node_logs_the_line_that_the_manual_shows() throws IOException {
    String shown =
        Files.readAllLines(Checkout.file("docs/move.md")).stream()
            .filter(line -> line.startsWith("In force"))
            .findFirst()
            .orElseThrow();
    assertThat(logged(Level.INFO, () -> start(""))).filteredOn(shown::equals).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pekko.persistence.journal.plugin = jdbc-journal",
        "pekko.persistence.snapshot-store.plugin = pekko.persistence.snapshot-store.local",
        "pekko.persistence.state.plugin = jdbc-durable-state-store"
      })
  void a_node_does_not_start_if_an_old_setting_overrides_the_journals_include(String setting) {
    assertThatThrownBy(() -> start(setting))
        .hasStackTraceContaining(setting + " (")
        .hasStackTraceContaining("pekko-raft.journal.enabled = on below the include");
  }

  @Test
  void the_refusal_names_each_old_setting_with_its_line() {
    String journal = "pekko.persistence.journal.plugin = jdbc-journal";
    String states = "pekko.persistence.state.plugin = jdbc-durable-state-store";
    assertThatThrownBy(() -> warnings(journal + "\n" + states))
        .hasMessageContainingAll(journal + " (String: 3)", states + " (String: 4)");
  }

  @Test
  void the_warning_about_another_downing_provider_names_the_setting_and_its_line() {
    String setting =
        "pekko.cluster.downing-provider-class ="
            + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider";
    assertThat(warnings(REDIRECTED + setting))
        .singleElement()
        .asString()
        .startsWith(setting + " (String: 4) overrides");
  }

  @Test
  void the_warning_about_a_leftover_jdbc_read_journal_gives_the_fix() {
    assertThat(warnings("")).singleElement().asString().contains(REDIRECTED.strip());
    assertThat(warnings("pekko.persistence.journal.plugin = \"\"")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        REDIRECTED,
        REDIRECTED + "mine = ${pekko-raft.journal.events}, pekko.persistence.journal.plugin = mine",
        REDIRECTED + "ticket.class = 2, \"a b\".class = [first], seat.class = \"no/such class\"",
        REDIRECTED
            + "pekko.persistence.snapshot-store.plugin = pekko.persistence.no-snapshot-store",
        REDIRECTED + "pekko.persistence.state.plugin = \"\"",
        "pekko-raft.journal.enabled = on, pekko.persistence.journal.plugin = jdbc-journal"
      })
  void neither_a_finished_migration_nor_a_deliberate_use_of_both_journals_is_objected_to(
      String settings) {
    assertThat(warnings(settings)).isEmpty();
  }
}

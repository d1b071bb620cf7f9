package io.pekkoraft.journal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.NodeConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalConfigurationTest {
  private static final ClassLoader ALL = JournalConfigurationTest.class.getClassLoader();
  private static final ClassLoader WITHOUT_ROCKSDB = ClassLoader.getPlatformClassLoader();

  private static @Nullable JournalConfiguration read(String more, ClassLoader loader) {
    Config config =
        ConfigFactory.load(
            ConfigFactory.parseString(
                """
                include classpath("pekko-raft-journal.conf")
                pekko-raft.node { id = a, data-dir = data, members = [{ id = a, host = "127.0.0.1", port = 2551 }] }
                """
                    + more));
    NodeConfiguration node = NodeConfiguration.of(config);
    return new JournalProvider().isEnabled(config)
        ? JournalConfiguration.of(config, node, loader)
        : null;
  }

  @ParameterizedTest
  @CsvSource({
    "pekko-raft.journal.group, coordination",
    "pekko-raft.journal.group, a/b",
    "pekko-raft.journal.partitions, 0",
    "pekko-raft.journal.partitions, 3",
    "pekko-raft.journal.partitions, 128",
    "pekko-raft.journal.enabled, perhaps",
    "pekko-raft.journal.commands-in-flight, 0",
    "pekko-raft.journal.max-waiting-bytes, 0",
    "pekko-raft.journal.store.cache, 1 KiB",
    "pekko-raft.journal.store.commit-every, 0 s",
    "pekko-raft.journal.store.cash, 1 GiB",
    "pekko-raft.journal-plugin, pekko-raft.journal.events",
    "pekko-raft.snapshot-plugin, pekko-raft.journal.snapshots"
  })
  void the_error_names_the_invalid_setting(String key, String value) {
    assertThatThrownBy(() -> read(key + " = \"" + value + "\"", ALL))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining(key);
  }

  @Test
  void a_node_that_still_has_timestamp_offsets_is_given_the_upgrade_step() {
    assertThatThrownBy(() -> read("pekko-raft.journal.query.offsets = timestamp", ALL))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll("query.offsets", "Remove", "projection_timestamp_offset_store");
    assertThat(read("pekko-raft.journal.query.offsets = sequence", ALL)).isNotNull();
  }

  @Test
  void a_member_without_rocksdb_is_told_which_dependency_to_add() {
    assertThatThrownBy(() -> read("", WITHOUT_ROCKSDB))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll(
            "org.rocksdb:rocksdbjni", "io.pekkoraft:pekko-raft-journal-plugin");
  }

  @Test
  void a_process_that_stores_nothing_needs_no_rocksdb() {
    assertThat(read("pekko-raft.journal.enabled = off", WITHOUT_ROCKSDB)).isNull();
    assertThat(read("pekko-raft.node.witness = true", WITHOUT_ROCKSDB)).isNotNull();
    assertThat(read("pekko-raft.node { id = \"\", data-dir = \"\" }", WITHOUT_ROCKSDB)).isNotNull();
  }
}

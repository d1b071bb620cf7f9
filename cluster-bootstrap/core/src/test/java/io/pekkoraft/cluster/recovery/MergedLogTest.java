package io.pekkoraft.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which log entries a recovery may combine with a snapshot file whose descriptor is lost. The
 * descriptor is stored separately from the file, and held the term and the hash of the snapshot's
 * last entry. In these tests, that is entry 105.
 */
class MergedLogTest {
  private static final LogEntry DEPOSED = entry(1, 106, 1);
  private static final LogEntry ELECTED = entry(2, 106, 2);
  private static final LogEntry BEHIND_A_GAP = entry(3, 200, 3);

  @TempDir Path directory;

  @BeforeEach
  void unpack() throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
  }

  private static LogEntry entry(long previousHash, long index, long term) {
    return LogEntry.following(previousHash, index, term, LogEntry.Kind.COMMAND, new byte[1]);
  }

  private Part part(long group, LogEntry... entries) throws IOException {
    return part("a", group, entries);
  }

  private Part part(String data, long group, LogEntry... entries) throws IOException {
    NodeId a = NodeId.of("a");
    Configuration members = new Configuration(List.of(new Member(a, 1, "")));
    return new Part(
        new LocalNode("stored", a, 1, false),
        new GroupIdentity("stored", "kv", group),
        1,
        members,
        new NodeState(members),
        List.of(entries),
        new SurvivingSnapshots(directory.resolve(data), "kv", System.err),
        false,
        false,
        "its log is damaged");
  }

  private static List<LogEntry> joined(Part part, Part... others) {
    Part joined = MergedLog.of(List.of(part), List.of(others), part.owner());
    return joined == null ? List.of() : joined.entries();
  }

  @Test
  void an_older_log_may_follow_the_snapshot_only_if_no_other_log_conflicts_with_it()
      throws IOException {
    assertThat(joined(part(1, DEPOSED, ELECTED))).containsExactly(ELECTED);
    assertThat(joined(part(1, ELECTED, BEHIND_A_GAP))).containsExactly(ELECTED);
    assertThat(joined(part(1, DEPOSED, ELECTED, BEHIND_A_GAP))).isEmpty();
  }

  @Test
  void a_snapshot_of_an_unknown_group_is_used_if_its_log_shares_an_entry_with_the_known_log()
      throws IOException {
    Part sharing = part(0, ELECTED);
    Part strange = part(0, DEPOSED);
    Part withoutFile = part("b", 1, ELECTED);
    assertThat(joined(withoutFile, sharing)).containsExactly(ELECTED);
    assertThat(joined(withoutFile, strange)).isEmpty();
  }

  @Test
  void a_snapshot_in_a_set_aside_directory_is_not_used_if_the_group_was_recovered_before()
      throws IOException {
    LogEntry recovered = entry(2, 106, RecoveredGroup.TERMS + 1);
    assertThat(joined(part(1, recovered))).containsExactly(recovered);

    Files.move(
        directory.resolve("a/group-kv"), directory.resolve("a/set-aside-kv-0000000000000001"));
    assertThat(joined(part(1, ELECTED))).containsExactly(ELECTED);
    assertThat(joined(part(1, recovered))).isEmpty();
  }

  @Test
  void the_entries_of_another_group_do_not_make_the_log_longer() throws IOException {
    assertThat(joined(part(1, ELECTED), part(2, entry(ELECTED.hash(), 107, 2))))
        .containsExactly(ELECTED);
  }
}

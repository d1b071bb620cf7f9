package io.pekkoraft.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the plan for recovering a group, which is derived from the logs of its surviving members.
 */
class LostGroupTest {
  private static final String WITNESS = "w";

  @TempDir Path directory;

  private static Configuration voters(String... ids) {
    return new Configuration(
        Stream.of(ids).map(id -> new Member(NodeId.of(id), 1, "", id.equals(WITNESS))).toList());
  }

  /**
   * Creates a survivor whose log has the given number of commands, followed by an entry for each
   * configuration in {@code changes}.
   */
  private Part survivor(String id, Configuration founded, int commands, Configuration... changes)
      throws IOException {
    boolean isWitness = id.equals(WITNESS);
    NodeState state = new NodeState(founded);
    state.apply(new RaftEvent.TermAdvanced(1));
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < commands + changes.length; i++) {
      long previous = state.log().lastHash();
      LogEntry entry =
          i < commands
              ? LogEntry.following(previous, i + 1, 1, LogEntry.Kind.COMMAND, new byte[1])
              : LogEntry.following(
                  previous,
                  i + 1,
                  1,
                  LogEntry.Kind.CONFIGURATION,
                  ConfigurationEntry.toPayload(changes[i - commands]));
      entries.add(
          isWitness
              ? LogEntry.withoutPayload(previous, entry.hash(), i + 1, 1, entry.kind())
              : entry);
      state.apply(new RaftEvent.EntriesAppended(List.of(entries.get(i))));
    }
    return new Part(
        new LocalNode("shop", NodeId.of(id), 1, isWitness),
        new GroupIdentity("shop", "kv", 1),
        1,
        founded,
        state,
        entries,
        new SurvivingSnapshots(directory, "kv", System.err),
        false,
        true,
        isWitness ? "a witness has no commands" : null);
  }

  private static LostGroup lost(Part... parts) {
    return LostGroup.of(List.of(parts), parts[0].owner());
  }

  @Test
  void a_group_needs_recovery_if_its_only_surviving_full_member_is_behind_the_witness()
      throws IOException {
    Configuration members = voters("a", "b", WITNESS);
    LostGroup behind = lost(survivor("a", members, 3), survivor(WITNESS, members, 5));
    assertThat(behind.canElect()).isFalse();
    assertThat(behind.describe())
        .contains("  lost: entries after 3, which w had received; some may have been confirmed");

    assertThat(lost(survivor("a", members, 5), survivor(WITNESS, members, 5)).canElect()).isTrue();
  }

  @Test
  void recovering_a_group_as_empty_ignores_another_group_of_the_same_name_whose_data_was_set_aside()
      throws IOException {
    Part present = survivor("a", voters("a", "b", "c"), 3);
    Part second = ofSecondGroup(present, true);

    EmptiedGroup emptied = new EmptiedGroup("shop", "kv", Map.of("kv", List.of(second, present)));

    assertThat(emptied.replaces()).isEqualTo(present.group());
  }

  @Test
  void a_group_is_not_recovered_as_empty_if_the_directories_hold_two_groups_with_its_name()
      throws IOException {
    Configuration members = voters("a", "b", "c");
    List<Part> parts =
        List.of(ofSecondGroup(survivor("a", members, 0), false), survivor("b", members, 3));

    assertThatThrownBy(() -> new EmptiedGroup("shop", "kv", Map.of("kv", parts)))
        .hasMessageContaining("name only directories of one");
  }

  @Test
  void a_contradicted_survivor_gives_its_log_and_its_state_counts_only_if_no_other_is_left()
      throws IOException {
    Configuration members = voters("a", "b", "c", "d", "e");
    Part behind = survivor("a", members, 3);
    Path snapshots = Files.createDirectories(directory.resolve("group-kv/snapshots"));
    Files.writeString(snapshots.resolve(StoredVerdict.FILE), "");
    Part contradicted = survivor("c", members, 5);
    LogEntry last = contradicted.entries().get(4);
    SnapshotDescriptor ofStore =
        new SnapshotDescriptor(last.position(), last.hash(), members, "", 0, "");
    contradicted.state().apply(new RaftEvent.LogCompacted(ofStore, 1));
    Function<List<Part>, LostGroup> plan = parts -> LostGroup.of(parts, contradicted.owner());

    assertThat(LostGroup.avoidingContradicted(List.of(contradicted, behind), plan).describe())
        .anyMatch(
            line -> line.contains("c has entries to 5") && line.contains("only its log counts"))
        .anyMatch(line -> line.contains("goes on from the intact entries of c, a, with all 5"))
        .noneMatch(line -> line.contains("may be wrong"));
    assertThat(LostGroup.avoidingContradicted(List.of(contradicted), plan).describe())
        .anyMatch(line -> line.contains("may be wrong: a majority has contradicted"));
  }

  @Test
  void a_contradicted_leader_does_not_make_a_recovery_needless_unless_it_can_hand_over()
      throws IOException {
    Configuration members = voters("a", "b", "c");
    Part behind = survivor("a", members, 3);
    Path snapshots = Files.createDirectories(directory.resolve("group-kv/snapshots"));
    Files.writeString(snapshots.resolve(StoredVerdict.FILE), "");
    Part sole = survivor("c", voters("c"), 5);
    Part contradicted = survivor("c", members, 5);
    List<Part> both = List.of(behind, contradicted);

    assertThat(LostGroup.of(List.of(sole), sole.owner()).canElect()).isFalse();
    assertThat(LostGroup.of(both, behind.owner()).canElect()).isTrue();

    LogEntry last = contradicted.entries().get(4);
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(last.position(), last.hash(), members, "", 0, "");
    contradicted.state().apply(new RaftEvent.LogCompacted(snapshot, 6));
    assertThat(LostGroup.of(both, behind.owner()).canElect()).isFalse();
  }

  private static Part ofSecondGroup(Part part, boolean isSetAside) {
    return new Part(
        part.owner(),
        new GroupIdentity("shop", "kv", 2),
        2,
        voters("a"),
        new NodeState(voters("a")),
        List.of(),
        part.snapshots(),
        isSetAside,
        true,
        null);
  }

  @Test
  void the_founder_alone_is_no_majority_even_if_an_empty_log_still_lists_it_as_the_only_voter()
      throws IOException {
    Configuration alone = voters("a");
    Configuration three = voters("a", "b", "c");
    Part founder =
        survivor("a", alone, 3, alone.jointWith(three), three, three.jointWith(voters("a", "b")));
    Part withoutStore =
        new Part(
            founder.owner(),
            founder.group(),
            1,
            alone,
            founder.state(),
            List.of(),
            founder.snapshots(),
            false,
            true,
            "its store is elsewhere");

    LostGroup group = lost(survivor("d", alone, 0), withoutStore);

    assertThat(group.canElect()).isFalse();
    assertThat(group.describe())
        .anyMatch(line -> line.startsWith("  lost: entries after 0"))
        .anyMatch(line -> line.startsWith("  may be lost"));
  }

  @Test
  void the_plan_warns_of_lost_writes_if_the_last_membership_change_may_be_uncommitted()
      throws IOException {
    Configuration three = voters("a", "b", "c");
    Configuration removal = three.jointWith(voters("a", "b"));
    assertThat(lost(survivor("a", three, 3, removal)).describe())
        .anyMatch(
            line -> line.startsWith("  may be lost: writes that the other members have confirmed"));

    // The final configuration is appended only after the joint configuration was committed.
    assertThat(lost(survivor("a", three, 3, removal, voters("a", "b"))).describe())
        .anyMatch(line -> line.startsWith("  nothing else that was confirmed is lost"));
  }
}

package io.pekkoraft.cluster.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import io.pekkoraft.state.NodeState;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A lost group whose data is abandoned, so that it can start again with an empty state. */
public final class EmptiedGroup {
  private final String name;
  private final List<Part> left;

  /**
   * The lost group's identity, which clients and the journal's placement table still use; null if
   * unknown.
   */
  private final @Nullable GroupIdentity before;

  /**
   * @param parts the surviving data, by group name
   * @throws OperatorException if no such group has existed, or if the data belongs to two
   *     independently formed groups
   */
  public EmptiedGroup(String cluster, String name, Map<String, List<Part>> parts)
      throws IOException {
    this.name = name;
    this.left = parts.getOrDefault(name, List.of());
    // The data of current members is preferred, because the data that former members have set aside
    // may belong to a group that was formed by mistake.
    List<GroupIdentity> known = new ArrayList<>(identities(cluster, parts, false));
    known.addAll(identities(cluster, parts, true));
    this.before =
        known.stream().reduce((one, next) -> one.isReplacedBy(next) ? next : one).orElse(null);
    if (before != null) {
      requireOneFormation(before);
    }
    if (before == null
        && left.isEmpty()
        && !PartitionNames.missingSiblings(parts.keySet()).contains(name)) {
      throw OperatorException.refused(
          "these directories know of no group '%s', only of %s".formatted(name, parts.keySet()));
    }
  }

  /**
   * Rejects data from a group that has the same name as {@code newest}, but was formed separately.
   * That group may still be intact, and its members would not accept the new, empty group as its
   * replacement.
   */
  private void requireOneFormation(GroupIdentity newest) {
    for (Part part : left) {
      boolean givesWay = part.group().equals(newest) || part.group().isReplacedBy(newest);
      if (!part.former() && part.knowsGroup() && !givesWay) {
        throw LostGroup.ofAnotherGroup(part, newest);
      }
    }
  }

  /**
   * Returns each identity that the surviving data records for this group. It reads the data of
   * former members if {@code former} is true, and otherwise the data of current members.
   */
  private List<GroupIdentity> identities(
      String cluster, Map<String, List<Part>> parts, boolean former) throws IOException {
    List<GroupIdentity> known = new ArrayList<>();
    left.stream()
        .filter(part -> part.former() == former && part.knowsGroup())
        .forEach(part -> known.add(part.group()));
    String placement = PartitionNames.placementGroupOf(PartitionNames.ofGroup(name).whole());
    for (Part table : parts.getOrDefault(placement, List.of())) {
      if (table.former() == former) {
        epochsIn(table).forEach(epoch -> known.add(new GroupIdentity(cluster, name, epoch)));
      }
    }
    return known;
  }

  /**
   * If this group is a partition of the journal, returns the epochs that the surviving versions of
   * the placement table list for it. The table is stored as text, and each command in the placement
   * group's log contains the whole table ({@code docs/internals/format.md}).
   */
  private List<Long> epochsIn(Part table) throws IOException {
    List<byte[]> texts = new ArrayList<>();
    SnapshotDescriptor snapshot = table.state().snapshot();
    SurvivingSnapshots.Intact found =
        snapshot == null ? null : table.snapshots().at(snapshot.index());
    if (snapshot != null && snapshot.hasState() && found != null) {
      texts.add(Files.readAllBytes(found.directory().resolve(snapshot.file())));
    }
    table.entries().stream()
        .filter(entry -> !entry.lacksPayload())
        .forEach(entry -> texts.add(entry.payload()));
    Pattern line = Pattern.compile("(?m)^partition = " + Pattern.quote(name) + ",(-?\\d+),");
    return texts.stream()
        .flatMap(text -> line.matcher(new String(text, ISO_8859_1)).results())
        .map(match -> Long.parseLong(match.group(1)))
        .distinct()
        .toList();
  }

  @Nullable GroupIdentity replaces() {
    return before;
  }

  public List<String> describe() {
    List<String> lines = new ArrayList<>(List.of("group '" + name + "' begins again, empty"));
    left.forEach(part ->
        lines.add(
            "  %s has entries to %d, which are not used"
                .formatted(part.id(), part.newest().index())));
    lines.add("  lost: its whole history");
    return lines;
  }

  /** Writes the initial data of the new group's only member. Blocks. */
  public void write(
      DataDirectory data, OfflineLog log, LongSupplier random, Instant time, List<NodeId> invited)
      throws IOException {
    GroupDirectory directory = data.group(name);
    Identity self = directory.identity();
    long term =
        RecoveredGroup.termAfter(
            left.stream().mapToLong(part -> part.state().term()).max().orElse(0));
    GroupIdentity replaced =
        before == null ? new GroupIdentity(self.cluster(), name, random.getAsLong()) : before;
    NodeState empty =
        new NodeState(new Configuration(List.of(new Member(self.node(), self.incarnation(), ""))));
    RecoveredGroup.write(
        directory, log, RecoveredGroup.identity(replaced, term, time), empty, term, invited);
  }
}

package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the damaged logs of several members into one log. An entry's chain hash covers all earlier
 * entries, so entries from different members can safely be linked by their hashes.
 *
 * <p>A snapshot file records only the index of its last entry. The term and the chain hash of that
 * entry are in the snapshot's descriptor, which is stored separately and may be lost. Snapshots
 * cover only committed entries, so both values can also be taken from another member's descriptor
 * for that index, or from the committed entry itself.
 */
final class MergedLog {
  private final List<Part> parts;
  private final List<Holder> holders = new ArrayList<>();
  private final Set<SurvivingSnapshots> doubtful;

  /**
   * Whether the group was recovered before. If so, a snapshot file that a former member has set
   * aside may belong to the old group, which that recovery replaced.
   */
  private final boolean wasRecovered;

  private final boolean excludesContradicted;

  private final Map<Long, LogEntry> entries = new HashMap<>();

  /**
   * The snapshots for which both a descriptor and the state have survived. The key is the chain
   * hash of the last entry that the snapshot covers.
   */
  private final Map<Long, Base> snapshots = new HashMap<>();

  /** The chain hashes of entries that cannot be linked back to a snapshot or to the first entry. */
  private final Set<Long> loose = new HashSet<>();

  /**
   * The snapshot at which a log begins.
   *
   * @param holder the survivor that has the snapshot file or the store
   */
  private record Base(Part holder, SnapshotDescriptor snapshot) {}

  /**
   * @param provenTo the index up to which this part's log and snapshots are known to belong to the
   *     group that is being recovered
   */
  private record Holder(Part part, long provenTo) {}

  private MergedLog(List<Part> parts, List<Part> others, LocalNode first) {
    this.parts = parts;
    this.doubtful =
        others.stream().filter(Part::knowsGroup).map(Part::snapshots).collect(Collectors.toSet());
    this.excludesContradicted = parts.stream().anyMatch(Part::isStateExcluded);
    this.wasRecovered =
        parts.stream().anyMatch(part -> part.newest().term() >= RecoveredGroup.TERMS);
    commands(parts).forEach(entry -> entries.put(entry.hash(), entry));
    parts.forEach(part -> holders.add(new Holder(part, Long.MAX_VALUE)));
    others.forEach(other -> holders.add(new Holder(other, lastKnownIndex(other))));
    commands(others).forEach(entry -> entries.put(entry.hash(), entry));
    for (Part part : parts) {
      SnapshotDescriptor descriptor = part.state().snapshot();
      Base base =
          descriptor == null
              ? null
              : base(
                  descriptor.position(),
                  descriptor.chainHash(),
                  descriptor.configuration(),
                  descriptor.contentHash());
      if (base != null) {
        snapshots.put(base.snapshot().chainHash(), base);
      } else if (descriptor != null
          && part.needsStore()
          && !part.isStateExcluded()
          && part.owner().equals(first)) {
        snapshots.put(descriptor.chainHash(), new Base(part, descriptor));
      }
    }
  }

  private long lastKnownIndex(Part other) {
    return other.entries().stream()
        .filter(entry -> entries.containsKey(entry.hash()))
        .mapToLong(LogEntry::index)
        .max()
        .orElse(0);
  }

  private static Stream<LogEntry> commands(List<Part> parts) {
    return parts.stream()
        .flatMap(part -> part.entries().stream())
        .filter(entry -> !entry.lacksPayload());
  }

  /**
   * Returns the newest log without gaps, or null if there is none.
   *
   * @param parts the data of one group, newest log first
   * @param others data that may belong to another group. It is used only to fill gaps, and only
   *     where a hash proves that it belongs to this log
   * @param first the only node whose store is available
   */
  static @Nullable Part of(List<Part> parts, List<Part> others, LocalNode first) {
    MergedLog log = new MergedLog(parts, others, first);
    List<LogEntry> newestFirst =
        commands(parts).sorted(Comparator.comparing(LogEntry::position).reversed()).toList();
    Base newest =
        log.snapshots.values().stream()
            .max(Comparator.comparing(base -> base.snapshot().position()))
            .orElse(null);
    for (LogEntry last : newestFirst) {
      if (newest != null && last.position().compareTo(newest.snapshot().position()) <= 0) {
        break;
      }
      Part joined = log.upTo(last, last.hash() == newestFirst.get(0).hash());
      if (joined != null) {
        return joined;
      }
    }
    return newest == null ? null : log.part(newest, List.of());
  }

  /**
   * Finds a snapshot file for this position among all survivors. Returns null if there is none.
   *
   * @param contentHash the hash of the wanted file; empty if unknown. With it, the file can be
   *     recognized even in a directory that another group has used
   */
  private @Nullable Base base(
      LogPosition position, long chainHash, Configuration members, String contentHash) {
    for (Holder holder : holders) {
      Part part = holder.part();
      SurvivingSnapshots.Intact found = part.snapshots().at(position.index());
      if (found == null || (excludesContradicted && part.snapshots().isContradicted(found))) {
        continue;
      }
      boolean isProven =
          position.index() <= holder.provenTo()
              && !doubtful.contains(part.snapshots())
              && !(wasRecovered && found.isSetAside());
      if (isProven || found.file().contentHash().equals(contentHash)) {
        return new Base(part, found.describedAs(position, chainHash, members));
      }
    }
    return null;
  }

  /**
   * Follows the chain back from an entry to a snapshot or the first entry. If the chain has a gap,
   * it falls back on {@link #fromFileAlone}. Returns null if no log can be built.
   */
  private @Nullable Part upTo(LogEntry last, boolean isNewest) {
    Deque<LogEntry> run = new ArrayDeque<>();
    LogEntry entry = last;
    while (entry != null && !loose.contains(entry.hash())) {
      run.addFirst(entry);
      Base base = snapshots.get(entry.previousHash());
      if (base != null || entry.index() == 1) {
        return part(base, List.copyOf(run));
      }
      entry = entries.get(entry.previousHash());
    }
    run.forEach(passed -> loose.add(passed.hash()));
    return run.isEmpty() ? null : fromFileAlone(List.copyOf(run), isNewest);
  }

  /**
   * Builds a log from a run of consecutive entries and a snapshot file whose descriptor is lost.
   * Returns null if no snapshot ends within the run or just before it.
   *
   * @param isNewest whether the run is the end of the newest log, which has all committed entries
   *     (Raft 5.4.1). Other runs may come from a deposed leader
   */
  private @Nullable Part fromFileAlone(List<LogEntry> run, boolean isNewest) {
    Configuration members = parts.get(0).state().configuration();
    for (int covered = run.size(); covered >= 0; covered--) {
      // If the snapshot ends just before the run, its term is unknown, so the term of the run's
      // first entry is used. A wrong term is harmless, because no log of the new group contains the
      // snapshot's last entry.
      LogEntry near = run.get(Math.max(0, covered - 1));
      long index = covered == 0 ? near.index() - 1 : near.index();
      long hash = covered == 0 ? near.previousHash() : near.hash();
      Base base = base(new LogPosition(near.term(), index), hash, members, "");
      if (base != null && (isNewest || !isDisputed(index, hash))) {
        return part(base, run.subList(covered, run.size()));
      }
    }
    return null;
  }

  private boolean isDisputed(long index, long hash) {
    return commands(parts)
        .anyMatch(entry ->
            (entry.index() == index && entry.hash() != hash)
                || (entry.index() == index + 1 && entry.previousHash() != hash));
  }

  private Part part(@Nullable Base base, List<LogEntry> run) {
    Part holder = base == null ? parts.get(0) : base.holder();
    NodeState state = new NodeState(holder.founded());
    if (base != null) {
      state.apply(new RaftEvent.SnapshotInstalled(base.snapshot()));
    }
    if (!run.isEmpty()) {
      state.apply(new RaftEvent.EntriesAppended(run));
    }
    return new Part(
        holder.owner(),
        parts.get(0).group(),
        holder.incarnation(),
        holder.founded(),
        state,
        run,
        holder.snapshots(),
        false,
        false,
        null);
  }
}

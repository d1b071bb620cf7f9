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
 * Joins what several members have of a log into one, where each has lost something else. The chain
 * hash of an entry is over all before it, so who names the hash of the entry before names the whole
 * log up to there: nothing else can stand in its place.
 *
 * <p>A snapshot file says only the index of its last entry. All snapshots are of committed entries,
 * so any member's descriptor of that index says the rest, and so does the committed entry.
 */
final class JoinedLog {
  private final List<Part> parts;
  private final List<Holder> holders = new ArrayList<>();
  private final Set<LeftSnapshots> doubtful;

  /** Then a file that was set aside may be of the group before, whose log is gone. */
  private final boolean wasRecovered;

  private final Map<Long, LogEntry> entries = new HashMap<>();

  /**
   * Snapshots with a descriptor and a state, by the chain hash of the last entry that they cover.
   */
  private final Map<Long, Base> snapshots = new HashMap<>();

  /** Entries from which no way leads back to the beginning, by their chain hashes. */
  private final Set<Long> loose = new HashSet<>();

  /**
   * Where a log begins.
   *
   * @param holder who has the file, or the store
   */
  private record Base(Part holder, SnapshotDescriptor snapshot) {}

  /**
   * @param provenTo up to this index its history is the group's, and so are its snapshots
   */
  private record Holder(Part part, long provenTo) {}

  private JoinedLog(List<Part> parts, List<Part> others, LocalNode first) {
    this.parts = parts;
    this.doubtful =
        others.stream().filter(Part::knowsGroup).map(Part::snapshots).collect(Collectors.toSet());
    this.wasRecovered =
        parts.stream().anyMatch(part -> part.newest().term() >= RecoveredGroup.TERMS);
    commands(parts).forEach(entry -> entries.put(entry.hash(), entry));
    parts.forEach(part -> holders.add(new Holder(part, Long.MAX_VALUE)));
    others.forEach(other -> holders.add(new Holder(other, lastKnownIndex(other))));
    commands(others).forEach(entry -> entries.put(entry.hash(), entry));
    for (Part part : parts) {
      SnapshotDescriptor told = part.state().snapshot();
      Base base =
          told == null
              ? null
              : base(told.position(), told.chainHash(), told.configuration(), told.contentHash());
      if (base != null) {
        snapshots.put(base.snapshot().chainHash(), base);
      } else if (told != null && part.needsStore() && part.owner().equals(first)) {
        snapshots.put(told.chainHash(), new Base(part, told));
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
   * The newest log that has no gap, or null if there is none.
   *
   * @param parts of one group, the newest first
   * @param others may be of another group: they only fill gaps, with what a hash proves
   * @param first the process that goes on with the log: no other's store is at hand
   */
  static @Nullable Part of(List<Part> parts, List<Part> others, LocalNode first) {
    JoinedLog log = new JoinedLog(parts, others, first);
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
   * With anybody's file of that index; null if there is none.
   *
   * @param contentHash proves a file in a directory that has served another group too; may be empty
   */
  private @Nullable Base base(
      LogPosition position, long chainHash, Configuration members, String contentHash) {
    for (Holder holder : holders) {
      Part part = holder.part();
      LeftSnapshots.Intact found = part.snapshots().at(position.index());
      if (found == null) {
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

  /** Goes back from an entry to a snapshot, or to the first entry; null if one is missing. */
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
   * Lets a run begin at a file whose descriptor is lost; null if there is none within or just
   * before it.
   *
   * @param isNewest whether the run ends the newest log, which has all committed entries (Raft
   *     5.4.1). Another run may be a deposed leader's
   */
  private @Nullable Part fromFileAlone(List<LogEntry> run, boolean isNewest) {
    Configuration members = parts.get(0).state().configuration();
    for (int covered = run.size(); covered >= 0; covered--) {
      // Before the run its first term will do: no log of the new group reaches back there.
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
        .anyMatch(
            entry ->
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

package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Codec;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.StateSafety;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.BytesText;
import io.pekkoraft.testkit.workload.ReplicatedBytes;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that state machines receive the right entries, that their states are equal at each index,
 * and that snapshots hold those states (invariants I5, I16 and I27). The first member to apply an
 * entry sets the expected result for all others.
 */
public final class StateChecks {
  /**
   * The number of recent states that are kept as text. Failure reports show older states as a hash.
   */
  private static final int KEPT_IN_WORDS = 64;

  /**
   * The origin of a process's state, for failure reports.
   *
   * @param number how often the member has started
   * @param restored the index of the snapshot that the state was restored from, or 0
   * @param over the last index that this process had applied before it restored the snapshot, or 0
   */
  private record Boot(String member, int number, long restored, long over) {
    String restoredFrom() {
      return restored == 0
          ? ""
          : "the snapshot of "
              + restored
              + (over == 0 ? "" : " over what it had applied up to " + over);
    }

    @Override
    public String toString() {
      return restored == 0 ? member : member + ", restored from " + restoredFrom() + ",";
    }
  }

  /** The result and state of the first member that applied an entry. */
  private static final class First {
    final Boot by;
    final byte[] result;
    final boolean compared;
    final long hash;
    @Nullable String state;

    /** The state, if it is a replicated one and was compared. */
    @Nullable ReplicatedBytes value;

    /** The serializers of the member, if its state is a replicated one. */
    @Nullable Codec<Object> codec;

    /** The results of other builds, which have other bytes but mean the same. */
    List<byte[]> equalResults = List.of();

    First(Boot by, byte[] result, boolean compared, long hash) {
      this.by = by;
      this.result = result;
      this.compared = compared;
      this.hash = hash;
    }

    boolean hasResult(byte[] other) {
      return Arrays.equals(result, other)
          || equalResults.stream().anyMatch(equal -> Arrays.equals(equal, other));
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final StateSafety<SimulatedMember> safety;
  private final CommitSafety<SimulatedMember> commitSafety;
  private final CommitChecks commits;
  private final SkipChecks skips;

  /**
   * The expected result and state for each index. An element is null if that index has values only
   * in {@link #early}.
   */
  private final List<@Nullable First> firsts = new ArrayList<>();

  /**
   * The expected results and states for members that have skipped a command early. An operator
   * orders a skip with a later log entry, and these members have not yet applied that entry. The
   * outer key is the applied index, and the inner key holds the indexes of the commands that were
   * skipped early.
   */
  private final Map<Long, Map<Set<Long>, First>> early = new HashMap<>();

  /** The last index that each member has passed to its state machine. */
  private final long[] handed;

  /** The members that are about to roll back, because a table of timers or effects was full. */
  private final BitSet atFullTable = new BitSet();

  private final long[] applied;

  private final Boot[] starts;
  private boolean haveResultsVaried;

  StateChecks(Simulator simulation, Invariants invariants, CommitChecks commits) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety =
        new StateSafety<>((node, invariant, what) -> {
          throw invariants.violation(node, invariant, what);
        });
    this.commitSafety = new CommitSafety<>(invariants::violated);
    this.commits = commits;
    this.handed = new long[simulation.network().room()];
    this.applied = new long[handed.length];
    this.starts = new Boot[handed.length];
    this.skips = new SkipChecks(invariants, commits, handed.length);
    Arrays.fill(starts, new Boot("", 0, 0, 0));
  }

  void started(SimulatedMember node) {
    handed[node.index()] = 0;
    applied[node.index()] = 0;
    starts[node.index()] = new Boot(node.id().value(), starts[node.index()].number + 1, 0, 0);
    skips.restored(node, 0);
  }

  long appliedIndex(SimulatedMember node) {
    return applied[node.index()];
  }

  /** Returns whether two builds have written the same result with different bytes. */
  boolean haveResultsVaried() {
    return haveResultsVaried;
  }

  long handedIndex(SimulatedMember node) {
    return handed[node.index()];
  }

  // --- entries passed to the state machine

  public void handed(SimulatedMember node, List<LogEntry> entries) {
    for (LogEntry entry : entries) {
      long before = handed[node.index()];
      invariants.check(
          entry.index() == before + 1 && entry.index() <= node.state().commitIndex(),
          "I16 what is committed is handed over in order, once",
          node,
          () -> entry + " after " + before);
      handed[node.index()] = entry.index();
    }
  }

  public void handed(SimulatedMember node, SnapshotDescriptor snapshot) {
    long before = handed[node.index()];
    invariants.check(
        snapshot.index() >= before
            || (node.stoppedAt() > 0 && snapshot.index() >= node.stoppedAt())
            || atFullTable.get(node.index())
            || skips.mayGoBack(node, snapshot.index(), before),
        "I8 the commit that the application is told never falls",
        node,
        () -> before + " -> " + snapshot);
    if (snapshot.index() < before) {
      simulation.counters().add(Counters.Kind.STATE_MADE_ANEW);
    }
    handed[node.index()] = snapshot.index();
  }

  void foundTableFull(SimulatedMember node) {
    atFullTable.set(node.index());
  }

  // --- applied entries

  /** Records that the member skips the next entry, which is a command. */
  public void skipped(SimulatedMember node, LogEntry command) {
    simulation.counters().add(Counters.Kind.SKIPPED);
    skips.skipped(node, command);
  }

  public void applied(SimulatedMember node, LogEntry entry, byte[] result, SimulatedState state) {
    commitSafety.applies(node, applied[node.index()], entry.index(), false);
    invariants.check(
        commits.isCommitted(entry),
        "I5 what is applied is committed",
        node,
        () -> entry.toString());
    applied[node.index()] = entry.index();
    if (!node.member().witness()) {
      skips.passed(node, entry);
      compare(node, entry, result, state);
    }
  }

  /**
   * Checks an entry that is not applied, because the member's database already contains its effect.
   *
   * @param stateIndex the last index that the database contains
   */
  public void held(SimulatedMember node, LogEntry entry, SimulatedState state, long stateIndex) {
    long before = applied[node.index()];
    invariants.check(
        entry.index() == before + 1 && commits.isCommitted(entry),
        "I16 entries go by in order, once",
        node,
        () -> entry + " after " + before);
    applied[node.index()] = entry.index();
    skips.restored(node, stateIndex);
    checkRestored(node, stateIndex, state, () -> "its database");
  }

  void leaves(SimulatedMember node, PeerMessage message) {
    boolean hasState =
        (message instanceof SnapshotPart part && part.bytes().length() > 0)
            || (message instanceof InstallSnapshot install && install.bytes().length() > 0);
    invariants.check(
        !(hasState && node.running().storage().hasVerdict()),
        "a contradicted member gives its state to nobody",
        node,
        () -> "it sends " + message);
  }

  private void compare(SimulatedMember node, LogEntry entry, byte[] result, SimulatedState state) {
    boolean compared = state.isComparedAt(entry.index());
    First first = firstAt(node, entry.index());
    if (first == null) {
      add(node, entry.index(), result, compared, state);
      return;
    }
    if (!Arrays.equals(first.result, result) && isResultOfOtherBuild(first, result, state)) {
      first.equalResults = Stream.concat(first.equalResults.stream(), Stream.of(result)).toList();
      haveResultsVaried = true;
    } else {
      safety.sameResult(
          node,
          first.result,
          result,
          () -> differs(entry, first, node, state, "result") + lines(first, node, state, result));
    }
    if (compared) {
      safety.sameState(
          node,
          first.hash,
          comparedHash(first, state),
          () -> differs(entry, first, node, state, "state") + lines(first, node, state));
    }
  }

  /** Returns the state's hash, or that of the first member if only their builds differ. */
  private long comparedHash(First first, SimulatedState state) {
    long hash = state.hash();
    boolean isOfOtherBuild =
        hash != first.hash
            && simulation.workload().hasUpgrades()
            && ReplicatedBytes.agree(first.value, state);
    return isOfOtherBuild ? first.hash : hash;
  }

  /** Another build may order the fields of a reply differently, or reword a refusal. */
  private boolean isResultOfOtherBuild(First first, byte[] result, SimulatedState state) {
    if (!simulation.workload().hasUpgrades()
        || !(state instanceof ApplicationState application)
        || !application.isReplicated()
        || !ReplicatedBytes.haveSameDigest(application.machine(), first.result, result)) {
      return false;
    }
    List<byte[]> firstParts = ReplicatedInternals.resultsIn(first.result);
    List<byte[]> parts = ReplicatedInternals.resultsIn(result);
    return IntStream.range(0, Math.min(firstParts.size(), parts.size()))
        .allMatch(at -> {
          ReplicatedBytes expected = replyIn(firstParts.get(at), first.codec);
          ReplicatedBytes own = replyIn(parts.get(at), state.codec());
          return expected == null || own == null || own.agreesWith(expected);
        });
  }

  private static @Nullable ReplicatedBytes replyIn(byte[] result, @Nullable Codec<Object> codec) {
    return codec == null ? null : ReplicatedBytes.ofReply(codec, result);
  }

  private @Nullable First firstAt(SimulatedMember node, long index) {
    Set<Long> without = skips.early(node, index);
    if (!without.isEmpty()) {
      return early.getOrDefault(index, Map.of()).get(without);
    }
    return index > firsts.size() ? null : firsts.get((int) index - 1);
  }

  private void add(
      SimulatedMember node, long index, byte[] result, boolean compared, SimulatedState state) {
    First first =
        new First(starts[node.index()], kept(result), compared, compared ? state.hash() : 0);
    first.codec = state.codec();
    if (compared && simulation.workload().runsApplication()) {
      first.value = ReplicatedBytes.ofState(state);
      first.state = first.value == null || state.hasView() ? state.describe() : null;
    }
    Set<Long> without = skips.early(node, index);
    if (!without.isEmpty()) {
      early.computeIfAbsent(index, at -> new HashMap<>()).put(without, first);
      return;
    }
    while (firsts.size() < index) {
      firsts.add(null);
    }
    firsts.set((int) index - 1, first);
    First old = index > KEPT_IN_WORDS ? firsts.get((int) index - 1 - KEPT_IN_WORDS) : null;
    if (old != null) {
      old.state = null;
      if (old.value != null) {
        old.value.forget();
      }
    }
  }

  /** Copies an application's result, because its state machine may reuse the array. */
  private byte[] kept(byte[] result) {
    return simulation.workload().runsApplication() ? result.clone() : result;
  }

  public void restored(SimulatedMember node, SnapshotDescriptor snapshot, SimulatedState state) {
    restored(node, snapshot, state, snapshot.index());
  }

  /**
   * Checks a member's state after it has restored a snapshot.
   *
   * @param stateIndex the snapshot's index, or a higher one if the member already had a newer state
   */
  public void restored(
      SimulatedMember node, SnapshotDescriptor snapshot, SimulatedState state, long stateIndex) {
    long before = applied[node.index()];
    invariants.check(
        snapshot.index() >= before
            || atFullTable.get(node.index())
            || skips.mayGoBack(node, snapshot.index(), before + 1),
        "I16 a state machine never goes back",
        node,
        () -> before + " -> " + snapshot);
    atFullTable.clear(node.index());
    applied[node.index()] = snapshot.index();
    if (node.member().witness()) {
      return;
    }
    skips.restored(node, stateIndex);
    Boot boot = starts[node.index()];
    Boot now = new Boot(boot.member, boot.number, snapshot.index(), before);
    starts[node.index()] = now;
    simulation.note(node, "restored " + now.restoredFrom());
    checkRestored(node, stateIndex, state, snapshot::toString);
  }

  void opensSnapshot(SimulatedMember node, String file, boolean exists) {
    safety.needsSnapshotFile(node, exists, () -> node.id() + ": " + file);
  }

  private void checkRestored(
      SimulatedMember node, long index, SimulatedState state, Supplier<String> from) {
    First first = index == 0 || index > firsts.size() ? null : firsts.get((int) index - 1);
    if (first != null && first.compared) {
      Boot now = starts[node.index()];
      safety.snapshotState(
          node,
          first.hash,
          comparedHash(first, state),
          () ->
              "the state of %s differs from that of %s at that index; %s%s"
                  .formatted(now, before(first.by, now), from.get(), lines(first, node, state)));
    }
  }

  boolean isResult(long index, byte[] result) {
    First first = index > firsts.size() ? null : firsts.get((int) index - 1);
    return (first != null && first.hasResult(result))
        || early.getOrDefault(index, Map.of()).values().stream()
            .anyMatch(other -> other.hasResult(result));
  }

  /**
   * Returns whether the answer to a read matches some member's state at this index. Also returns
   * true if that cannot be checked.
   */
  boolean isState(long index, byte[] answer) {
    if (index == 0 || simulation.workload().runsApplication()) {
      return true;
    }
    long hash = ByteBuffer.wrap(answer).getLong();
    First first = index > firsts.size() ? null : firsts.get((int) index - 1);
    return (first != null && first.hash == hash)
        || early.getOrDefault(index, Map.of()).values().stream()
            .anyMatch(other -> other.hash == hash);
  }

  private String differs(
      LogEntry entry, First first, SimulatedMember node, SimulatedState state, String what) {
    Boot now = starts[node.index()];
    return "at index %d the %s of %s differs from that of %s, %s"
        .formatted(
            entry.index(),
            what,
            now,
            before(first.by, now),
            state instanceof ApplicationState own ? moment(entry, own) : "after " + entry);
  }

  private String moment(LogEntry entry, ApplicationState state) {
    String inSession =
        entry.kind() == LogEntry.Kind.SESSION
            ? simulation.workload().describe(entry.kind(), entry.payload())
            : "";
    if (!inSession.isEmpty()) {
      return "after command " + inSession;
    }
    return state.isReplicated() && state.isUntouched() && entry.kind() != LogEntry.Kind.COMMAND
        ? "before any command, so their empty states differ"
        : "after " + state.describe(entry);
  }

  /**
   * Names the process that first applied an entry, in a way that distinguishes it from a later
   * process of the same member.
   */
  private static String before(Boot first, Boot now) {
    String who = first.toString();
    return first.member.equals(now.member) ? who + " before its restart" : who;
  }

  /**
   * Returns the label for a value of the process {@code boot}, in a report that compares it with a
   * value of the process {@code other}.
   */
  private static String label(Boot boot, Boot other) {
    if (!boot.member.equals(other.member)) {
      return boot.member + ": ";
    }
    return boot.member + (boot.number < other.number ? " before: " : " now:    ");
  }

  private String lines(First first, SimulatedMember node, SimulatedState state, byte[] result) {
    Boot now = starts[node.index()];
    Codec<Object> codec = state.codec();
    if (first.codec == null || codec == null) {
      return BytesText.difference(label(first.by, now), first.result, label(now, first.by), result);
    }
    List<byte[]> firstParts = ReplicatedInternals.resultsIn(first.result);
    List<byte[]> parts = ReplicatedInternals.resultsIn(result);
    int at = 0;
    while (at + 1 < Math.min(firstParts.size(), parts.size())
        && Arrays.equals(firstParts.get(at), parts.get(at))) {
      at++;
    }
    ReplicatedBytes expected = replyIn(firstParts.get(at), first.codec);
    ReplicatedBytes own = replyIn(parts.get(at), codec);
    return expected == null || own == null
        ? "\n    %s%s\n    %s%s"
            .formatted(
                label(first.by, now),
                ReplicatedBytes.resultInWords(first.codec, firstParts.get(at)),
                label(now, first.by),
                ReplicatedBytes.resultInWords(codec, parts.get(at)))
        : expected.difference(label(first.by, now), label(now, first.by), own);
  }

  private String lines(First first, SimulatedMember node, SimulatedState state) {
    Boot now = starts[node.index()];
    ReplicatedBytes own = state.hasView() ? null : ReplicatedBytes.ofState(state);
    if (own != null && first.value != null) {
      return first.value.difference(label(first.by, now), label(now, first.by), own);
    }
    String one = first.state == null ? "hash " + Long.toHexString(first.hash) : first.state;
    return "\n    "
        + label(first.by, now)
        + one
        + "\n    "
        + label(now, first.by)
        + state.describe();
  }
}

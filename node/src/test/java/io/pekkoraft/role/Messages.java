package io.pekkoraft.role;

import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Applied;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.message.SnapshotWanted;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the messages that have many numbers, so that a test names the values that matter to it.
 * Each method of a builder has the name of the record's component. A number that is not set is 0,
 * unless its field here says otherwise.
 */
public final class Messages {
  private Messages() {}

  /** A message that {@link RoleUnderTest#from} builds itself. */
  public interface Builder {
    PeerMessage build();
  }

  public static HeartbeatBuilder heartbeat(long term) {
    return new HeartbeatBuilder(term);
  }

  public static HeartbeatReplyBuilder heartbeatReply(long term) {
    return new HeartbeatReplyBuilder(term);
  }

  public static AppendEntriesBuilder appendEntries(long term, EntrySlice slice) {
    return new AppendEntriesBuilder(term, slice);
  }

  public static AppendReplyBuilder appendAccepted(long term) {
    return new AppendReplyBuilder(term, /* success= */ true);
  }

  public static AppendReplyBuilder appendRefused(long term) {
    return new AppendReplyBuilder(term, /* success= */ false);
  }

  public static InstallSnapshotBuilder installSnapshot(
      long term, SnapshotDescriptor snapshot, Bytes bytes) {
    return new InstallSnapshotBuilder(term, snapshot, bytes);
  }

  public static InstallSnapshotReplyBuilder installSnapshotReply(long term) {
    return new InstallSnapshotReplyBuilder(term);
  }

  public static SnapshotWantedBuilder snapshotWanted(long term) {
    return new SnapshotWantedBuilder(term);
  }

  public static AppliedBuilder applied(long index) {
    return new AppliedBuilder(index);
  }

  /** The defaults are those of {@link RoleUnderTest#headerFrom}, which member {@code a} accepts. */
  public static HeaderBuilder header(NodeId from, NodeId to) {
    return new HeaderBuilder(from, to);
  }

  public static final class HeartbeatBuilder implements Builder {
    private final long term;
    private long commitIndex;
    private long sentNanos;
    private long transferId = PeerMessage.NO_TRANSFER;
    private long electionTimeoutNanos;
    private long provenNanos = Heartbeat.NOTHING_PROVEN;
    private long resultsThrough;
    private List<Integer> results = List.of();
    private long durableIndex;

    private HeartbeatBuilder(long term) {
      this.term = term;
    }

    public HeartbeatBuilder commitIndex(long value) {
      commitIndex = value;
      return this;
    }

    public HeartbeatBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    public HeartbeatBuilder transferId(long value) {
      transferId = value;
      return this;
    }

    public HeartbeatBuilder electionTimeoutNanos(long value) {
      electionTimeoutNanos = value;
      return this;
    }

    public HeartbeatBuilder provenNanos(long value) {
      provenNanos = value;
      return this;
    }

    public HeartbeatBuilder resultsThrough(long value) {
      resultsThrough = value;
      return this;
    }

    public HeartbeatBuilder results(List<Integer> value) {
      results = value;
      return this;
    }

    public HeartbeatBuilder durableIndex(long value) {
      durableIndex = value;
      return this;
    }

    @Override
    public Heartbeat build() {
      return new Heartbeat(
          term,
          commitIndex,
          sentNanos,
          transferId,
          electionTimeoutNanos,
          provenNanos,
          resultsThrough,
          results,
          durableIndex,
          /* sharedIndex= */ 0);
    }
  }

  public static final class HeartbeatReplyBuilder implements Builder {
    private final long term;
    private long sentNanos;
    private long matchIndex;
    private long lastIndex;
    private long holdOffNanos;
    private long appliedIndex;
    private long snapshotIndex;
    private long ownNanos;
    private int resultHash;

    private HeartbeatReplyBuilder(long term) {
      this.term = term;
    }

    public HeartbeatReplyBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    public HeartbeatReplyBuilder matchIndex(long value) {
      matchIndex = value;
      return this;
    }

    public HeartbeatReplyBuilder lastIndex(long value) {
      lastIndex = value;
      return this;
    }

    public HeartbeatReplyBuilder holdOffNanos(long value) {
      holdOffNanos = value;
      return this;
    }

    public HeartbeatReplyBuilder appliedIndex(long value) {
      appliedIndex = value;
      return this;
    }

    public HeartbeatReplyBuilder snapshotIndex(long value) {
      snapshotIndex = value;
      return this;
    }

    public HeartbeatReplyBuilder ownNanos(long value) {
      ownNanos = value;
      return this;
    }

    public HeartbeatReplyBuilder resultHash(int value) {
      resultHash = value;
      return this;
    }

    @Override
    public HeartbeatReply build() {
      return new HeartbeatReply(
          term,
          sentNanos,
          matchIndex,
          lastIndex,
          holdOffNanos,
          appliedIndex,
          /* awaitsStateAt= */ 0,
          snapshotIndex,
          ownNanos,
          /* version= */ 1,
          resultHash,
          /* differsAt= */ 0);
    }
  }

  public static final class AppendEntriesBuilder implements Builder {
    private final long term;
    private final EntrySlice slice;
    private long commitIndex;
    private long sentNanos;
    private long transferId = PeerMessage.NO_TRANSFER;
    private List<Placed> placed = List.of();

    private AppendEntriesBuilder(long term, EntrySlice slice) {
      this.term = term;
      this.slice = slice;
    }

    public AppendEntriesBuilder commitIndex(long value) {
      commitIndex = value;
      return this;
    }

    public AppendEntriesBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    public AppendEntriesBuilder transferId(long value) {
      transferId = value;
      return this;
    }

    public AppendEntriesBuilder placed(List<Placed> value) {
      placed = value;
      return this;
    }

    @Override
    public AppendEntries build() {
      return new AppendEntries(
          term, slice, commitIndex, sentNanos, transferId, /* electionTimeoutNanos= */ 0, placed);
    }
  }

  public static final class AppendReplyBuilder implements Builder {
    private final long term;
    private final boolean success;
    private long sentNanos;
    private long previousIndex;
    private long index;
    private long conflictTerm;
    private long holdOffNanos;

    private AppendReplyBuilder(long term, boolean success) {
      this.term = term;
      this.success = success;
    }

    public AppendReplyBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    public AppendReplyBuilder previousIndex(long value) {
      previousIndex = value;
      return this;
    }

    public AppendReplyBuilder index(long value) {
      index = value;
      return this;
    }

    public AppendReplyBuilder conflictTerm(long value) {
      conflictTerm = value;
      return this;
    }

    public AppendReplyBuilder holdOffNanos(long value) {
      holdOffNanos = value;
      return this;
    }

    @Override
    public AppendReply build() {
      return new AppendReply(
          term, sentNanos, success, previousIndex, index, conflictTerm, holdOffNanos);
    }
  }

  public static final class InstallSnapshotBuilder implements Builder {
    private final long term;
    private final SnapshotDescriptor snapshot;
    private final Bytes bytes;
    private long sentNanos;

    private InstallSnapshotBuilder(long term, SnapshotDescriptor snapshot, Bytes bytes) {
      this.term = term;
      this.snapshot = snapshot;
      this.bytes = bytes;
    }

    public InstallSnapshotBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    @Override
    public InstallSnapshot build() {
      return new InstallSnapshot(
          term, snapshot, /* offset= */ 0, bytes, sentNanos, PeerMessage.NO_TRANSFER);
    }
  }

  public static final class InstallSnapshotReplyBuilder implements Builder {
    private final long term;
    private long sentNanos;
    private long snapshotIndex;
    private long nextOffset;
    private boolean done;

    private InstallSnapshotReplyBuilder(long term) {
      this.term = term;
    }

    public InstallSnapshotReplyBuilder sentNanos(long value) {
      sentNanos = value;
      return this;
    }

    public InstallSnapshotReplyBuilder snapshotIndex(long value) {
      snapshotIndex = value;
      return this;
    }

    public InstallSnapshotReplyBuilder nextOffset(long value) {
      nextOffset = value;
      return this;
    }

    public InstallSnapshotReplyBuilder done(boolean value) {
      done = value;
      return this;
    }

    @Override
    public InstallSnapshotReply build() {
      return new InstallSnapshotReply(term, sentNanos, snapshotIndex, nextOffset, done);
    }
  }

  public static final class SnapshotWantedBuilder implements Builder {
    private final long term;
    private long index;
    private @Nullable SnapshotDescriptor snapshot;
    private long offset;
    private int maxBytes;

    private SnapshotWantedBuilder(long term) {
      this.term = term;
    }

    public SnapshotWantedBuilder index(long value) {
      index = value;
      return this;
    }

    public SnapshotWantedBuilder snapshot(@Nullable SnapshotDescriptor value) {
      snapshot = value;
      return this;
    }

    public SnapshotWantedBuilder offset(long value) {
      offset = value;
      return this;
    }

    public SnapshotWantedBuilder maxBytes(int value) {
      maxBytes = value;
      return this;
    }

    @Override
    public SnapshotWanted build() {
      return new SnapshotWanted(term, index, snapshot, offset, maxBytes);
    }
  }

  public static final class AppliedBuilder {
    private final long index;
    private long dueNanos = Long.MAX_VALUE;
    private long effectIndex;
    private long heldIndex;
    private long heldHash;
    private long epoch;
    private boolean needsEpoch;

    private AppliedBuilder(long index) {
      this.index = index;
    }

    public AppliedBuilder dueNanos(long value) {
      dueNanos = value;
      return this;
    }

    public AppliedBuilder effectIndex(long value) {
      effectIndex = value;
      return this;
    }

    public AppliedBuilder heldIndex(long value) {
      heldIndex = value;
      return this;
    }

    public AppliedBuilder heldHash(long value) {
      heldHash = value;
      return this;
    }

    public AppliedBuilder epoch(long value) {
      epoch = value;
      return this;
    }

    public AppliedBuilder needsEpoch(boolean value) {
      needsEpoch = value;
      return this;
    }

    public Applied build() {
      return new Applied(
          index,
          /* logTimeNanos= */ 0,
          dueNanos,
          effectIndex,
          /* version= */ 1,
          new int[0],
          heldIndex,
          heldHash,
          epoch,
          needsEpoch);
    }
  }

  public static final class HeaderBuilder {
    private final NodeId from;
    private final NodeId to;
    private GroupIdentity group = RoleUnderTest.GROUP;
    private long fromIncarnation = 1;
    private long fromLife = 100;
    private long toIncarnation = 1;
    private long toLife = RoleUnderTest.OWN_BOOT_ID;
    private long features = Feature.ALL;

    private HeaderBuilder(NodeId from, NodeId to) {
      this.from = from;
      this.to = to;
    }

    public HeaderBuilder group(GroupIdentity value) {
      group = value;
      return this;
    }

    public HeaderBuilder fromIncarnation(long value) {
      fromIncarnation = value;
      return this;
    }

    public HeaderBuilder fromLife(long value) {
      fromLife = value;
      return this;
    }

    public HeaderBuilder toIncarnation(long value) {
      toIncarnation = value;
      return this;
    }

    public HeaderBuilder toLife(long value) {
      toLife = value;
      return this;
    }

    public HeaderBuilder features(long value) {
      features = value;
      return this;
    }

    public Header build() {
      return new Header(
          group, from, fromIncarnation, fromLife, to, toIncarnation, toLife, features);
    }
  }
}

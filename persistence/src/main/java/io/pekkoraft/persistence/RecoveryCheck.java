package io.pekkoraft.persistence;

import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalRefusedException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects and validates the events that a journal replays. The first event must name the expected
 * owner, no event may be missing, and the resulting log must have no gap.
 */
public final class RecoveryCheck {
  private final String persistenceId;

  /** The expected first event, or null to accept any owner that matches the persistence id. */
  private final @Nullable Founded expected;

  private @Nullable Founded founded;
  private @Nullable SnapshotDescriptor snapshot;
  private LogContinuity log = new LogContinuity(null);
  private final List<LogBatch> batches = new ArrayList<>();
  private long lastSequenceNr;

  RecoveryCheck(String persistenceId, @Nullable Founded expected) {
    this.persistenceId = persistenceId;
    this.expected = expected;
  }

  /** Creates a check that accepts any owner that matches the persistence id. */
  public static RecoveryCheck ofAnyOwner(String persistenceId) {
    return new RecoveryCheck(persistenceId, null);
  }

  /**
   * Sets the snapshot descriptor from which recovery starts.
   *
   * @throws JournalRefusedException if the journal has another owner
   */
  public void onSnapshot(long sequenceNr, StoredSnapshot stored) {
    checkIdentity(stored.founded());
    founded = stored.founded();
    snapshot = stored.snapshot();
    log = new LogContinuity(stored.snapshot());
    lastSequenceNr = sequenceNr;
  }

  /**
   * Adds the next event.
   *
   * @throws JournalRefusedException if the journal has another owner, or is incomplete
   */
  public void onEvent(long sequenceNr, JournalEvent event) {
    if (sequenceNr != lastSequenceNr + 1) {
      throw damaged(
          "it has event "
              + sequenceNr
              + (lastSequenceNr == 0
                  ? ", but neither the earlier events nor a snapshot in their place"
                  : " after " + lastSequenceNr + "; the events in between are missing"));
    }
    lastSequenceNr = sequenceNr;
    if (event instanceof Founded first) {
      onFounded(sequenceNr, first);
    } else if (event instanceof LogBatch batch) {
      onBatch(sequenceNr, batch);
    }
  }

  /** Returns the sequence number of the last replayed event or descriptor. */
  long lastSequenceNr() {
    return lastSequenceNr;
  }

  @Nullable SnapshotDescriptor newestSnapshot() {
    return log.snapshot();
  }

  private void onFounded(long sequenceNr, Founded first) {
    if (founded != null) {
      throw damaged("its event " + sequenceNr + " initializes it a second time");
    }
    checkIdentity(first);
    founded = first;
  }

  private void onBatch(long sequenceNr, LogBatch batch) {
    if (founded == null) {
      throw damaged("its first event does not identify the owner");
    }
    String wrong = log.add(batch);
    if (wrong != null) {
      throw damaged("in its event " + sequenceNr + ", " + wrong);
    }
    batches.add(batch);
  }

  /**
   * Ends recovery.
   *
   * @param highestSequenceNr the highest sequence number ever written, according to the plug-in
   * @return the recovered log, or null if nothing was ever written
   * @throws JournalRefusedException if something is missing
   */
  public @Nullable RecoveredLog complete(long highestSequenceNr) {
    RecoveredLog whole = whole(highestSequenceNr);
    if (whole != null && whole.needsReadmission()) {
      throw Readmission.ofLostLog();
    }
    return whole;
  }

  /** Like {@link #complete}, but also accepts the log of a member that needs readmission. */
  public @Nullable RecoveredLog whole(long highestSequenceNr) {
    if (highestSequenceNr == 0 && founded == null) {
      return null;
    }
    if (lastSequenceNr != highestSequenceNr || founded == null) {
      throw damaged(
          "events up to "
              + highestSequenceNr
              + " were written, but only those up to "
              + lastSequenceNr
              + " are there");
    }
    if (snapshot != null && batches.isEmpty()) {
      throw damaged("the batch that follows its snapshot and holds term and vote is missing");
    }
    String wrong = log.complete();
    if (wrong != null) {
      throw damaged(wrong);
    }
    return new RecoveredLog(founded, snapshot, List.copyOf(batches), false);
  }

  /** Checks the journal's owner. The founders' addresses are ignored, because they may change. */
  private void checkIdentity(Founded found) {
    String differs = expected == null ? otherId(found) : difference(found, expected);
    if (differs != null) {
      throw new JournalRefusedException(
          Reason.FOREIGN,
          "journal '"
              + persistenceId
              + "' was founded for "
              + differs
              + ". It is the data of another node, group or incarnation: check the configured data"
              + " directory and names, and do not delete it before you know whose it is");
    }
  }

  private @Nullable String otherId(Founded found) {
    return JournalSettings.persistenceId(found).equals(persistenceId)
            || JournalSettings.idWithIncarnation(found).equals(persistenceId)
        ? null
        : "node " + found.node() + " of group " + found.group();
  }

  private static @Nullable String difference(Founded found, Founded expected) {
    String differs = null;
    if (!found.group().equals(expected.group())) {
      differs = "group " + found.group() + ", not " + expected.group();
    } else if (!found.node().equals(expected.node())) {
      differs = "node " + found.node() + ", not " + expected.node();
    } else if (found.nodeIncarnation() != expected.nodeIncarnation()) {
      differs =
          "node incarnation "
              + Long.toHexString(found.nodeIncarnation())
              + ", not "
              + Long.toHexString(expected.nodeIncarnation());
    } else if (!voters(found).equals(voters(expected))) {
      differs = "voters (with incarnations) " + voters(found) + ", not " + voters(expected);
    }
    return differs;
  }

  private static Map<NodeId, String> voters(Founded founded) {
    Map<NodeId, String> voters = new TreeMap<>();
    for (Member voter : founded.configuration().members()) {
      voters.put(voter.id(), Long.toHexString(voter.incarnation()));
    }
    return voters;
  }

  private JournalRefusedException damaged(String what) {
    return new JournalRefusedException(
        Reason.DAMAGED,
        "journal '"
            + persistenceId
            + "' cannot be trusted: "
            + what
            + ". Put back what is missing; without it this member can only come back as a new one");
  }
}

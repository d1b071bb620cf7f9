package io.pekkoraft.machine;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.LogEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what the {@link ResultHistory} records of an entry: its result, and at some indexes the
 * state. Those indexes must not depend on when a member has started. Used by the thread of the
 * {@link Applier}.
 */
final class ResultRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

  /** The distance between the indexes at which {@link MachineAdapter#stateHash} is asked. */
  private static final int STATE_HASH_INTERVAL = 1024;

  /**
   * A state with up to this many parts is hashed at every index, one of twice that size at every
   * second index, and so on. So the average cost of an entry hardly depends on the state's size.
   */
  private static final int PARTS_PER_ENTRY = 8;

  private final MachineAdapter machine;
  private final ResultHistory history;

  ResultRecorder(MachineAdapter machine, ResultHistory history) {
    this.machine = machine;
    this.history = history;
  }

  /**
   * Records an entry that was just applied.
   *
   * @param isSettled see {@link ResultHistory#add}
   * @return false if the result or the state differs from this member's past
   */
  boolean record(LogEntry entry, byte[] result, boolean isSettled) {
    long index = entry.index();
    ComparedByValue values = machine.comparedByValue();
    try {
      if (values == null) {
        long state = index % STATE_HASH_INTERVAL == 0 ? machine.stateHash() : 0;
        return history.add(entry, 31 * machine.digestOf(result) + state, isSettled);
      }
      long state = values.stateDigest(PARTS_PER_ENTRY * Long.lowestOneBit(index));
      return history.add(entry, 31 * values.takeReplyDigest() + state, isSettled)
          && (!history.hasStateAt(index) || history.hadState(values.stateDigest(Long.MAX_VALUE)));
    } catch (Throwable e) {
      failed(e);
      history.beginAt(index, entry.hash());
      return true;
    }
  }

  /**
   * Records the whole state, so that a replay also notices a change that has not reached the
   * running hash yet.
   */
  void noteState() {
    ComparedByValue values = machine.comparedByValue();
    if (values != null && history.lacksState()) {
      UserCode.run(
          () -> history.noteState(values.stateDigest(Long.MAX_VALUE)), ResultRecorder::failed);
    }
  }

  private static void failed(Throwable thrown) {
    UserCode.rethrowIfFatal(thrown);
    LOG.warn("hashOfState threw, so the members' states are not compared this time", thrown);
  }
}

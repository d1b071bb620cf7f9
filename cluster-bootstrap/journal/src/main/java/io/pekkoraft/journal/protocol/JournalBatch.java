package io.pekkoraft.journal.protocol;

import java.util.List;

/**
 * The only command type of the journal's group: a batch of operations from one process. Each
 * operation succeeds or fails independently.
 *
 * @param bootId identifies this start of the sending process. It is never 0
 * @param micros the sender's time of day, in microseconds since 1970
 * @param epoch the only epoch in which the command can be appended to the log, or 0 if the sender
 *     does not know the epoch
 * @param epochCount the value of the counter with which the sender numbers its requests, at the
 *     moment when the sender last noticed a new epoch. It is 0 if the sender has never seen the
 *     epoch change
 */
public record JournalBatch(
    long bootId, long micros, long epoch, long epochCount, List<JournalOperation> operations) {

  /** The maximum size of a command, excluding its operations. */
  public static final int HEADER_BYTES = 35;

  public JournalBatch {
    JournalLimits.require(bootId != 0, "the boot id is 0");
    JournalLimits.require(
        operations.size() <= JournalLimits.OPERATIONS, "there are too many operations");
    long keyBytes = 0;
    for (JournalOperation operation : operations) {
      keyBytes += operation.keyBytes();
    }
    JournalLimits.require(keyBytes <= JournalLimits.KEY_BYTES, "there are too many keys");
  }

  /**
   * Returns a copy whose time and epoch are 0, so that applying it changes neither the partition's
   * clock nor the epoch that the partition has recorded.
   */
  public JournalBatch withoutTime() {
    return new JournalBatch(bootId, 0, 0, epochCount, operations);
  }

  public byte[] encode() {
    return encode(
        bootId,
        micros,
        epoch,
        epochCount,
        operations.stream().map(JournalOperation::encode).toList());
  }

  /** Builds a command from operations that are already encoded. */
  public static byte[] encode(
      long bootId, long micros, long epoch, long epochCount, List<byte[]> operations) {
    int bytes = HEADER_BYTES - (operations.size() < 0x80 ? 1 : 0);
    for (byte[] operation : operations) {
      bytes += operation.length;
    }
    FieldOutput out = new FieldOutput(bytes).putByte(JournalLimits.VERSION);
    out.putLong(bootId).putLong(micros).putLong(epoch).putLong(epochCount);
    out.putVarint(operations.size());
    operations.forEach(out::putRaw);
    return out.toBytes();
  }

  /**
   * Reads and checks a whole command.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static JournalBatch decode(byte[] command) {
    FieldInput in = new FieldInput(command).expectVersion();
    JournalBatch batch =
        new JournalBatch(
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getList(JournalOperation::read));
    in.expectEnd();
    return batch;
  }
}

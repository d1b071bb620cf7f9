package io.pekkoraft.journal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of one {@link JournalOperation}. */
public record OperationResult(Code code, long value) {
  public static final OperationResult DONE = new OperationResult(Code.DONE, 0);

  /**
   * The partition has no room for new data. The format has no {@link Code} for this result, and
   * tells it from {@code LOCKED} by its number.
   */
  public static final OperationResult FULL = new OperationResult(Code.LOCKED, 1);

  /** The result of a malformed command. None of its operations was applied. */
  private static final byte[] MALFORMED = {JournalLimits.VERSION, 0};

  private static final List<Code> CODES = List.of(Code.values());

  /** The kinds of results. */
  public enum Code {
    /**
     * The operation took effect, now or in an earlier attempt. For an {@code Open}, the value is
     * the highest sequence number. See also {@link JournalOperation#isAnsweredWithClock}.
     */
    DONE(0),
    /**
     * The request is not finished. The client must send another operation, and use this result's
     * value as the sequence number, revision or part number.
     */
    CONTINUE(1),
    /**
     * The operation's sequence number or revision does not follow the stored one. The value is the
     * stored number.
     */
    CONFLICT(2),
    /**
     * The sender may no longer change this persistence id. Since the sender became the id's owner,
     * another {@code Open} has taken the id over, or the journal has been restored.
     */
    FENCED(3),
    /** The {@link MigrationLock} forbids the operation, or the result is {@link #FULL}. */
    LOCKED(4);

    private final int number;

    Code(int number) {
      this.number = number;
    }
  }

  public static byte[] malformed() {
    return MALFORMED.clone();
  }

  public static byte[] encode(List<OperationResult> results) {
    FieldOutput out = new FieldOutput(4 + 9 * results.size()).putByte(JournalLimits.VERSION);
    out.putFlag(true).putVarint(results.size());
    for (OperationResult result : results) {
      out.putByte(result.code.number).putLong(result.value);
    }
    return out.toBytes();
  }

  /** Returns a result for each operation, or null if the command was malformed. */
  public static @Nullable List<OperationResult> decode(byte[] bytes) {
    FieldInput in = new FieldInput(bytes).expectVersion();
    List<OperationResult> results = in.getFlag() ? in.getList(OperationResult::read) : null;
    in.expectEnd();
    return results;
  }

  private static OperationResult read(FieldInput in) {
    int number = in.getByte();
    JournalLimits.require(number < CODES.size(), "a result is unknown");
    return new OperationResult(CODES.get(number), in.getLong());
  }
}

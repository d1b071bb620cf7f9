package io.pekkoraft.coordination;

import io.pekkoraft.layout.MalformedBytesException;
import org.apache.pekko.annotation.InternalApi;

/**
 * The result of a {@link TableCommand}.
 *
 * @param token the fencing token of the command's singleton or lease after the command, or 0 if no
 *     session holds that singleton or lease
 */
@InternalApi
public record TableResult(Status status, long token) {

  /** How a command ended. */
  public enum Status {
    DONE(0),
    /** Nothing was changed: the current token differs from the one that the command expects. */
    OTHER_TOKEN(1),
    /**
     * Nothing was changed: the table already has {@link CoordinationLimits#MAX_TABLE_NAMES} names.
     */
    FULL(2),
    /** Nothing was changed: the command could not be decoded. */
    MALFORMED(3);

    private final byte code;

    Status(int code) {
      this.code = (byte) code;
    }

    byte code() {
      return code;
    }

    static Status of(byte code) {
      for (Status status : values()) {
        if (status.code == code) {
          return status;
        }
      }
      throw new MalformedBytesException("no coordination result has the status " + code);
    }
  }

  /**
   * @throws MalformedBytesException if the bytes are not a valid result
   */
  public static TableResult fromBytes(byte[] bytes) {
    return TableLayout.result(bytes);
  }
}

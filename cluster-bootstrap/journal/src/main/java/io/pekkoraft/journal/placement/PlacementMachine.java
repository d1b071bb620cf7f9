package io.pekkoraft.journal.placement;

import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.machine.SystemMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The state machine that holds the {@link PlacementTable}. Its only command is a compare-and-set of
 * the whole table. The placement rules run outside the state machine, so members of different
 * releases cannot diverge.
 *
 * <p>This class behaves the same in every state machine version. The version that is active in the
 * placement group, which runs this state machine, serves only as an upper limit for the version
 * that the partitions may use. A version becomes active only when all members support it, and every
 * storage node is a member of the placement group. A partition can therefore never move to a node
 * that does not support the partition's version.
 */
public final class PlacementMachine implements SystemMachine {
  private final int allowedVersion;
  private byte[] table = TableFormat.encode(PlacementTable.EMPTY);
  private volatile int version = 1;

  public PlacementMachine(int allowedVersion) {
    this.allowedVersion = allowedVersion;
  }

  static byte[] replace(PlacementTable expected, PlacementTable next) {
    byte[] before = TableFormat.encode(expected);
    byte[] after = TableFormat.encode(next);
    return ByteBuffer.allocate(before.length + after.length).put(before).put(after).array();
  }

  @Override
  public GroupPolicy policy() {
    return GroupPolicy.PLACEMENT;
  }

  @Override
  public int newestVersion() {
    return JournalMachine.NEWEST_VERSION;
  }

  @Override
  public int allowedVersion() {
    return allowedVersion;
  }

  @Override
  public void useVersion(int version) {
    this.version = version;
  }

  /** Returns the active state machine version. Thread-safe. */
  public int version() {
    return version;
  }

  /**
   * Returns one byte, which is 1 if the table was replaced. The command is the expected table
   * followed by the new table. If the current table is only a prefix of the expected one, the rest
   * of the command cannot be decoded, so nothing is replaced.
   */
  @Override
  public byte[] apply(long index, byte[] command) {
    if (Arrays.mismatch(table, command) != table.length) {
      return new byte[] {0};
    }
    try {
      table =
          TableFormat.encode(
              TableFormat.decode(Arrays.copyOfRange(command, table.length, command.length)));
      return new byte[] {1};
    } catch (IllegalArgumentException noTable) {
      return new byte[] {0};
    }
  }

  @Override
  public byte[] query(byte[] query) {
    return table.clone();
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    out.write(table);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    table = in.readAllBytes();
  }
}

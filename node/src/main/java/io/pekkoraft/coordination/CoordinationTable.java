package io.pekkoraft.coordination;

import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.coordination.TableResult.Status;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.machine.SystemMachine;
import io.pekkoraft.rules.FencingTokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that records which session holds which name. A session is one run of a process,
 * and a name identifies a singleton or a lease. {@link Grants} decides whether a session gets or
 * loses a name. The table only ensures that two conflicting decisions cannot both take effect.
 *
 * <p>Any thread may call {@link #view} while commands are applied.
 */
@InternalApi
public final class CoordinationTable implements SystemMachine {
  private final Object lock = new Object();
  private NavigableMap<String, TableEntry> entries = new TreeMap<>();
  private long appliedIndex;
  private long lastToken;

  /** Created lazily, so that a member that catches up does not copy the table for each command. */
  private @Nullable TableView view;

  @Override
  public GroupPolicy policy() {
    return GroupPolicy.COORDINATION;
  }

  /** Returns an immutable view that includes every command applied so far. */
  public TableView view() {
    synchronized (lock) {
      TableView present = view;
      if (present == null) {
        present = new TableView(entries, appliedIndex, lastToken);
        view = present;
      }
      return present;
    }
  }

  /**
   * Applies a command. Malformed bytes cause no exception, which would stop the group. Instead,
   * every member rejects them with the same result. A new format version of the commands is used
   * only once all members support it.
   *
   * @return a {@link TableResult}
   */
  @Override
  public byte[] apply(long index, byte[] bytes) {
    synchronized (lock) {
      appliedIndex = index;
      view = null;
      return TableLayout.result(apply(index, decode(bytes)));
    }
  }

  private static @Nullable TableCommand decode(byte[] bytes) {
    try {
      return TableLayout.command(bytes);
    } catch (MalformedBytesException malformed) {
      return null;
    }
  }

  private TableResult apply(long index, @Nullable TableCommand command) {
    if (command == null) {
      return new TableResult(Status.MALFORMED, 0);
    }
    TableEntry present = entries.get(command.name());
    long token = present == null ? 0 : present.token();
    if (token != command.expectedToken()) {
      return new TableResult(Status.OTHER_TOKEN, token);
    }
    if (!(command instanceof Assign assign)) {
      entries.remove(command.name());
      return new TableResult(Status.DONE, 0);
    }
    if (present == null && entries.size() >= CoordinationLimits.MAX_TABLE_NAMES) {
      return new TableResult(Status.FULL, 0);
    }
    // A fencing token is normally based on the time of day in the command. A command in format
    // version 1 carries no time, so its token is its log index.
    lastToken = FencingTokens.next(lastToken, index, assign.proposedMicros());
    entries.put(
        assign.name(),
        new TableEntry(
            assign.name(), lastToken, assign.holder(), assign.owner(), assign.timeToLiveNanos()));
    return new TableResult(Status.DONE, lastToken);
  }

  @Override
  public boolean appliesQuickly() {
    return true;
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    out.write(TableLayout.snapshot(view()));
  }

  @Override
  public void restore(InputStream in) throws IOException {
    TableView restored;
    try {
      restored = TableLayout.snapshot(in.readNBytes(Limits.MAX_FRAME_BYTES));
    } catch (MalformedBytesException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
    NavigableMap<String, TableEntry> fresh = new TreeMap<>();
    restored.entries().forEach(entry -> fresh.put(entry.name(), entry));
    synchronized (lock) {
      entries = fresh;
      appliedIndex = restored.appliedIndex();
      lastToken = restored.lastToken();
      view = restored;
    }
  }
}

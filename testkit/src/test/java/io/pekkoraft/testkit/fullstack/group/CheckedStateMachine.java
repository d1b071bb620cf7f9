package io.pekkoraft.testkit.fullstack.group;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine and reports each applied command to a {@link ClientHistory}. Its snapshots
 * also contain the last applied index and a hash of the applied commands.
 */
public final class CheckedStateMachine implements StateMachine {
  private static final long PRIME = 0x9E3779B97F4A7C15L;

  private final StateMachine inner;
  private final Machine machine;
  private final ClientHistory history;
  private long lastIndex;
  private long chain;

  public CheckedStateMachine(StateMachine inner, Machine machine, ClientHistory history) {
    this.inner = inner;
    this.machine = machine;
    this.history = history;
  }

  /** The index of the last command that this member has applied. */
  long lastIndex() {
    return lastIndex;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    return checked(index, command, () -> inner.apply(index, command));
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return checked(context.index(), command, () -> inner.apply(context, command));
  }

  private byte[] checked(long index, byte[] command, Supplier<byte[]> application) {
    history.applies(machine, lastIndex, index);
    byte[] result = application.get();
    lastIndex = index;
    chain = (Long.rotateLeft(chain, 17) ^ index ^ Arrays.hashCode(command)) * PRIME;
    history.applied(machine, index, command, result, chain);
    return result;
  }

  @Override
  public int newestVersion() {
    return inner.newestVersion();
  }

  @Override
  public long hashOfState() {
    return inner.hashOfState();
  }

  @Override
  public void useVersion(int version) {
    inner.useVersion(version);
  }

  @Override
  public boolean usesTime() {
    return inner.usesTime();
  }

  @Override
  public void timer(CommandContext context, String name) {
    inner.timer(context, name);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    inner.sessionEnded(context, session);
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    return inner.carryOut(effect);
  }

  @Override
  public byte[] query(byte[] query) {
    return inner.query(query);
  }

  @Override
  public boolean appliesQuickly() {
    return inner.appliesQuickly();
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    writePlace(out, lastIndex, chain);
    inner.writeSnapshot(out);
  }

  @Override
  public @Nullable CapturedState capture() {
    CapturedState captured = inner.capture();
    return captured == null ? null : new Captured(lastIndex, chain, captured);
  }

  private record Captured(long lastIndex, long chain, CapturedState inner)
      implements CapturedState {

    @Override
    public void writeTo(OutputStream out) throws IOException {
      writePlace(out, lastIndex, chain);
      inner.writeTo(out);
    }

    @Override
    public void close() {
      inner.close();
    }
  }

  private static void writePlace(OutputStream out, long index, long chain) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeLong(index);
    data.writeLong(chain);
    data.flush();
  }

  @Override
  public void restore(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    lastIndex = data.readLong();
    chain = data.readLong();
    inner.restore(in);
    history.restored(machine, lastIndex, chain);
  }
}

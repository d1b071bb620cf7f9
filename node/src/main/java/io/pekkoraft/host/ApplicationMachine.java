package io.pekkoraft.host;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.LeavesArraysAlone;
import io.pekkoraft.machine.MachineAdapter;
import io.pekkoraft.machine.SessionUsage;
import io.pekkoraft.machine.SystemMachine;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.machine.VaryingResults;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the application's state machine to {@link MachineAdapter}, through which committed entries
 * are applied. Every array is copied on its way in and out, so the application may keep, change or
 * reuse it.
 */
record ApplicationMachine(
    StateMachine stateMachine, int version, SnapshotPace pace, GroupIdentity group, WriteGate gate)
    implements MachineAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(StateMachineActor.class);

  @Override
  public long digestOf(byte[] result) {
    return stateMachine instanceof TypedStateMachine<?, ?, ?> typed
        ? typed.takeResultDigest(result)
        : MachineAdapter.super.digestOf(result);
  }

  @Override
  public int agendaVersion() {
    return stateMachine instanceof UsesAgenda user ? user.agendaVersion() : UsesAgenda.NEVER;
  }

  @Override
  public long stateHash() {
    return stateMachine.hashOfState();
  }

  @Override
  public @Nullable VaryingResults varyingResults() {
    return stateMachine instanceof VaryingResults varying ? varying : null;
  }

  @Override
  public boolean isTyped() {
    return stateMachine instanceof TypedStateMachine;
  }

  @Override
  public void useVersion(int inForce) {
    stateMachine.useVersion(inForce);
  }

  @Override
  public void sessionsUse(long bytes, long keyLimitBytes, Predicate<String> knowsKey) {
    if (stateMachine instanceof SessionUsage interested) {
      interested.sessionsUse(bytes, keyLimitBytes, knowsKey);
    }
  }

  @Override
  public byte[] apply(CommandContext context, LogEntry command) {
    if (!gate.isOpen() && isOfApplication(command)) {
      try {
        gate.pass(group, command.term());
      } catch (IOException e) {
        throw new UncheckedIOException(e.getMessage(), e);
      }
    }
    return copied(
        Objects.requireNonNull(
            stateMachine.apply(context, copied(command.payload())),
            () ->
                stateMachine.getClass().getName()
                    + ".apply returned null, not even an empty array"));
  }

  private byte[] copied(byte[] bytes) {
    return stateMachine instanceof LeavesArraysAlone ? bytes : bytes.clone();
  }

  private boolean isOfApplication(LogEntry command) {
    return !(stateMachine instanceof SystemMachine system)
        || system.isOfApplication(command.payload());
  }

  @Override
  public void timer(CommandContext context, String name) {
    stateMachine.timer(context, name);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    stateMachine.sessionEnded(context, session);
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    Effect copy =
        new Effect(effect.index(), effect.number(), copied(effect.content()), effect.origin());
    return UserCode.<CompletionStage<?>>call(
        () -> stateMachine.carryOut(copy), CompletableFuture::failedFuture);
  }

  /** Warns once for each effect, because thousands may fail every few seconds. */
  @Override
  public void effectFailed(Effect effect, Throwable cause, boolean isFirst) {
    if (isFirst) {
      LOG.warn("effect {} failed, and will be tried again", effect.id(), cause);
    } else {
      LOG.debug("effect {} failed again", effect.id(), cause);
    }
  }

  @Override
  public byte[] query(byte[] query) {
    return copied(
        Objects.requireNonNull(
            stateMachine.query(copied(query)),
            () ->
                stateMachine.getClass().getName()
                    + ".query returned null, not even an empty array"));
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    stateMachine.writeSnapshot(out);
  }

  @Override
  public @Nullable CapturedState capture() {
    CapturedState captured = stateMachine.capture();
    return captured == null ? null : pace.paced(captured);
  }

  @Override
  public @Nullable DurableState store() {
    return stateMachine instanceof DurableState store ? store : null;
  }

  @Override
  public void restore(long index, InputStream in) throws IOException {
    stateMachine.restore(in);
  }
}

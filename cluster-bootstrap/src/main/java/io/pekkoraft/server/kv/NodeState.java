package io.pekkoraft.server.kv;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.structures.Structures;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * All that the runnable node keeps: a key-value store, and structures. As long as there are no
 * structures a snapshot is that of the store alone; else a byte, 2, then theirs, then the store's.
 */
public final class NodeState implements StateMachine {
  /** A snapshot of the store begins with 1. */
  private static final int WITH_STRUCTURES = 2;

  private final KeyValueStore store = new KeyValueStore();
  private final Structures structures = new Structures();

  public KeyValueStore store() {
    return store;
  }

  public Structures structures() {
    return structures;
  }

  /** Version 2 is version 2 of the structures; the store has not changed. */
  @Override
  public int newestVersion() {
    return 2;
  }

  @Override
  public void useVersion(int version) {
    structures.useVersion(version);
  }

  @Override
  public boolean usesTime() {
    return structures.usesTime();
  }

  @Override
  public boolean appliesQuickly() {
    return store.appliesQuickly();
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    return store.apply(index, command);
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return Structures.owns(command)
        ? structures.apply(context, command)
        : store.apply(context, command);
  }

  @Override
  public void timer(CommandContext context, String name) {
    structures.timer(context, name);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    structures.sessionEnded(context, session);
  }

  @Override
  public byte[] query(byte[] query) {
    return Structures.owns(query) ? structures.query(query) : store.query(query);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    try (CapturedState captured = capture()) {
      captured.writeTo(out);
    }
  }

  @Override
  public CapturedState capture() {
    return new Captured(structures.isNew() ? null : structures.capture(), store.capture());
  }

  private record Captured(@Nullable CapturedState structures, CapturedState store)
      implements CapturedState {

    @Override
    public void writeTo(OutputStream out) throws IOException {
      if (structures != null) {
        out.write(WITH_STRUCTURES);
        structures.writeTo(out);
      }
      store.writeTo(out);
    }

    @Override
    public void close() {
      if (structures != null) {
        structures.close();
      }
      store.close();
    }
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    BufferedInputStream in = new BufferedInputStream(stream, 1 << 16);
    in.mark(1);
    if (in.read() == WITH_STRUCTURES) {
      structures.restore(in);
    } else {
      in.reset();
      structures.clear();
    }
    store.restore(in);
  }
}

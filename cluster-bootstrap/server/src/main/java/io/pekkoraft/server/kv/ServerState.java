package io.pekkoraft.server.kv;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.LeavesArraysAlone;
import io.pekkoraft.machine.SessionUsage;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Structures;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The server's state machine, which combines a key-value store and the structures (maps, counters
 * and locks). If no structure has been used, its snapshot is just the store's snapshot. Otherwise
 * its snapshot consists of one byte with the value 2, the structures' snapshot and the store's
 * snapshot.
 */
public final class ServerState implements StateMachine, SessionUsage, LeavesArraysAlone {
  /** The first byte of a snapshot with structures. A snapshot of the store alone begins with 1. */
  private static final int WITH_STRUCTURES = 2;

  private static final int STRUCTURES_VERSION = 2;
  private static final int DELETES_MANY_VERSION = 3;
  private static final int LIFETIMES_VERSION = 4;

  /** The heap overhead of one item of a decoded answer. */
  private static final int ITEM_BYTES = 100;

  /**
   * The maximum size of a page of map entries. It is small because each page needs one contiguous
   * array.
   */
  private static final int HTTP_PAGE_BYTES = 1 << 20;

  private static final byte[] NO_BYTES = {};

  private final KeyValueStore store = new KeyValueStore();
  private final Structures structures = new Structures();
  private volatile int version = 1;
  private volatile long sessionBytes;
  private volatile long keyLimitBytes = KeyRoom.FIRST_LIMIT_BYTES;
  private volatile long replacedBytes;
  private volatile Predicate<String> knownKeys = key -> false;
  private volatile @Nullable AbandonableCapture lastCapture;

  public KeyValueStore store() {
    return store;
  }

  public Structures structures() {
    return structures;
  }

  /**
   * Returns the heap use of keys, values and locks. While a snapshot is being restored, the result
   * is at least the size before the restore, so that a full node keeps refusing writes.
   * Thread-safe.
   */
  public long bytes() {
    return Math.max(replacedBytes, store.view().bytes() + structures.usage().heapBytes());
  }

  /** Returns the size of the stored idempotency keys and their answers. Thread-safe. */
  public long sessionBytes() {
    return sessionBytes;
  }

  /** Returns the group's current size limit for idempotency keys. Thread-safe. */
  public long keyLimitBytes() {
    return keyLimitBytes;
  }

  /** Returns whether this member has a stored answer for an idempotency key. Thread-safe. */
  public boolean knowsKey(String key) {
    return knownKeys.test(key);
  }

  @Override
  public void sessionsUse(long bytes, long limitBytes, Predicate<String> knowsKey) {
    keyLimitBytes = limitBytes;
    sessionBytes = bytes;
    knownKeys = knowsKey;
  }

  /** Returns whether all members can delete keys in batches and by prefix. Thread-safe. */
  public boolean deletesMany() {
    return version >= DELETES_MANY_VERSION;
  }

  /**
   * Returns the newest version of this state machine. Version 2 activates version 2 of {@link
   * Structures}. Version 3 adds {@link KeyValueCommand.Deletes} and {@link PrefixDeletion}. Version
   * 4 activates version 3 of the structures.
   */
  @Override
  public int newestVersion() {
    return LIFETIMES_VERSION;
  }

  @Override
  public void useVersion(int inForce) {
    version = inForce;
    structures.useVersion(
        inForce >= LIFETIMES_VERSION
            ? STRUCTURES_VERSION + 1
            : Math.min(inForce, STRUCTURES_VERSION));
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
    if (Structures.owns(command)) {
      return structures.apply(context, command);
    }
    boolean isOfPrefix = PrefixDeletion.owns(command);
    if ((isOfPrefix || KeyValueCommand.Codec.isDeletes(command)) && !deletesMany()) {
      // No node proposes these commands before version 3 is active. If one arrives anyway, throw
      // as an older member would, so that all members keep the same state.
      throw new IllegalArgumentException("a key-value command with the operation " + command[1]);
    }
    return isOfPrefix
        ? delete(context, PrefixDeletion.fromBytes(command)).toBytes()
        : store.apply(context, command);
  }

  private PrefixDeletion.Result delete(CommandContext context, PrefixDeletion deletion) {
    if (!deletion.ofMaps()) {
      return store.deletePrefix(context.index(), deletion.prefix(), PrefixDeletion.MAX_KEYS);
    }
    List<Change> removals =
        structures.firstKeys(deletion.prefix()).stream()
            .map(key -> new Change(Change.Kind.REMOVE, key, NO_BYTES, 0, 0, false))
            .toList();
    structures.apply(context, Layout.command(new Command.Update(List.of(), removals)));
    return new PrefixDeletion.Result(
        removals.size(), !structures.firstKeys(deletion.prefix()).isEmpty());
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
    if (BoundedQuery.owns(query)) {
      return query(BoundedQuery.fromBytes(query));
    }
    return Structures.owns(query) ? structures.query(query) : store.query(query);
  }

  private byte[] query(BoundedQuery bounded) {
    if (Structures.owns(bounded.query())) {
      Answer answer = structures.answer(bounded.query(), HTTP_PAGE_BYTES);
      long bytes = 0;
      for (Answer.Item item : answer.items()) {
        byte[] value = item.value();
        bytes += ITEM_BYTES + 2L * item.key().length() + (value == null ? 0 : value.length);
      }
      return bounded.answer(bytes, () -> Layout.answer(answer));
    }
    KeyValueResult result = store.read(bounded.query());
    byte[] value = result.value();
    return bounded.answer(value == null ? 0 : value.length, result::toBytes);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    try (CapturedState captured = captureBoth()) {
      captured.writeTo(out);
    }
  }

  @Override
  public CapturedState capture() {
    AbandonableCapture capture = new AbandonableCapture(captureBoth());
    lastCapture = capture;
    return capture;
  }

  private CapturedState captureBoth() {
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

  /**
   * Drops the current state first, because the heap may have no room for both states. A snapshot in
   * progress is abandoned, since it would retain the old state.
   */
  @Override
  public void restore(InputStream stream) throws IOException {
    AbandonableCapture capture = lastCapture;
    if (capture != null) {
      capture.abandon();
    }
    replacedBytes = bytes();
    store.discard();
    structures.clear();
    BufferedInputStream in = new BufferedInputStream(stream, 1 << 16);
    in.mark(1);
    if (in.read() == WITH_STRUCTURES) {
      structures.restore(in);
    } else {
      in.reset();
    }
    store.restore(in);
    replacedBytes = 0;
  }
}

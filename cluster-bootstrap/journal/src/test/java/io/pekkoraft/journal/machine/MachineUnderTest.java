package io.pekkoraft.journal.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.SnapshotHeader;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.store.MemoryStore;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The journal's state machine on an in-memory store, with limits small enough for tests. */
final class MachineUnderTest {
  static final int EMPTY_HEADS = 4;
  static final int SCANNED_KEYS = 5;
  static final long A = 0xa;
  static final long B = 0xb;

  final OrderedStore store;
  final JournalMachine machine;
  final Timers timers = new Timers();

  /** This field and the next two are copied into the {@link JournalBatch} of each command. */
  long micros = 1000;

  long epoch = 1;
  long epochCount;

  MachineUnderTest(int cachedHeads) {
    this(newStore(), cachedHeads);
  }

  MachineUnderTest(OrderedStore store, int cachedHeads) {
    this.store = store;
    this.machine =
        new JournalMachine(
            store, new JournalMachine.Bounds(cachedHeads, EMPTY_HEADS, 10, SCANNED_KEYS));
  }

  static OrderedStore newStore() {
    try {
      return MemoryStore.open(new SimulatedDirectory().opened("/s", SimulatedDirectory.Guard.NONE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static SerializedValue value(String text) {
    return new SerializedValue(7, "m", text.getBytes(UTF_8));
  }

  static EntityEvent event(long sequenceNr, String... tags) {
    return new EntityEvent(sequenceNr, "w", "", value("e" + sequenceNr), null, List.of(tags), 9);
  }

  List<OperationResult> applyAll(long bootId, JournalOperation... operations) {
    byte[] command =
        new JournalBatch(bootId, micros, epoch, epochCount, List.of(operations)).encode();
    return Objects.requireNonNull(OperationResult.decode(machine.apply(timers, command)));
  }

  OperationResult apply(long bootId, JournalOperation operation) {
    return applyAll(bootId, operation).get(0);
  }

  /** Fires the machine's timer, or returns false if no timer is running. */
  boolean fireTimer() {
    if (!timers.isRunning) {
      return false;
    }
    timers.isRunning = false;
    machine.timer(timers, "removals");
    return true;
  }

  List<StampedEvent> all(StampSelection selection) {
    List<StampedEvent> events = new ArrayList<>();
    long after = 0;
    while (true) {
      PageQuery.Window window = new PageQuery.Window(after, Long.MAX_VALUE, 3);
      JournalPage<StampedEvent> page =
          page(new PageQuery.EventsAfter(selection, window), StampedEvent::read);
      events.addAll(page.items());
      if (page.atEnd()) {
        return events;
      }
      after = page.next();
    }
  }

  <T> JournalPage<T> page(PageQuery query, Function<FieldInput, T> item) {
    return JournalPage.decode(machine.query(query.encode()), item, 0, 0);
  }

  List<StampedEvent> eventsOf(String id, int pageSize) {
    List<StampedEvent> events = new ArrayList<>();
    long from = 0;
    while (true) {
      JournalPage<StampedEvent> page =
          page(new PageQuery.EventsOf(id, from, Long.MAX_VALUE, pageSize), StampedEvent::read);
      events.addAll(page.items());
      if (page.atEnd()) {
        return events;
      }
      from = page.next();
    }
  }

  List<Long> numbersOf(String id) {
    return eventsOf(id, 3).stream().map(stamped -> stamped.event().sequenceNr()).toList();
  }

  /**
   * Finds the newest snapshot that matches the criteria, and returns its parts as text, joined by
   * spaces.
   */
  @Nullable String snapshotOf(String id, SnapshotCriteria criteria) {
    JournalPage<Map.Entry<SnapshotHeader, byte[]>> page =
        page(
            new PageQuery.SnapshotOf(id, criteria),
            in -> Map.entry(SnapshotHeader.read(in), in.getBytes()));
    if (page.items().isEmpty()) {
      return page.atEnd() ? null : snapshotOf(id, criteria.withMaxSequenceNr(page.next()));
    }
    SnapshotHeader header = page.items().get(0).getKey();
    List<String> parts = new ArrayList<>();
    parts.add(new String(page.items().get(0).getValue(), UTF_8));
    for (int part = 1; part < header.parts(); part++) {
      PageQuery query = new PageQuery.PartOf(header.blob(), part);
      parts.add(new String(page(query, FieldInput::getBytes).items().get(0), UTF_8));
    }
    return String.join(" ", parts);
  }

  /** Returns the first letter of each key in the store. That letter tells the kind of the key. */
  String keyKinds() {
    machine.capture().close();
    StringBuilder kinds = new StringBuilder();
    store.scan(
        StoreKeys.FIRST,
        StoreKeys.END,
        (key, value) -> {
          kinds.append((char) key[0]);
          return true;
        });
    return kinds.toString();
  }

  byte[] image() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.writeSnapshot(out);
    return out.toByteArray();
  }
}

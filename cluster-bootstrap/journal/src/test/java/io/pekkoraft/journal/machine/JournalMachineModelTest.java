package io.pekkoraft.journal.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.OperationResult.Code;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.RocksStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two processes, with clocks an hour apart, write to the same persistence ids. Their commands
 * arrive late, out of order and several times. One member is compared with {@link JournalModel}. A
 * second member has a smaller cache, and its store is randomly committed, rolled back and restored.
 * Its state must stay equal to that of the first member. Both members begin in version 1, and
 * change to each later version at a random step.
 */
@Tag("slow")
class JournalMachineModelTest {
  private static final int SEEDS = Integer.getInteger("raft.journal.seeds", 20);
  private static final List<String> IDS =
      List.of("cart|1", "cart|11", "cart|\u00e4", "car|t", "plain", "order|1");
  private static final List<String> TAGS = List.of("t", "tt");
  private static final Map.Entry<byte[], byte[]> TIMER = Map.entry(new byte[0], new byte[0]);

  private final Map<Code, Integer> codes = new EnumMap<>(Code.class);

  @Test
  void the_machine_agrees_with_its_model_and_with_a_member_that_restarts() throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      try {
        new Run(seed, MachineUnderTest.newStore()).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    // These runs have no import or export, so no result may be LOCKED. MigrationLockTest covers
    // that result.
    assertThat(codes)
        .containsOnlyKeys(EnumSet.complementOf(EnumSet.of(Code.LOCKED)))
        .allSatisfy((c, n) -> assertThat(n).isGreaterThan(SEEDS));
  }

  @Test
  void a_member_on_rocksdb_agrees_with_one_in_memory(@TempDir Path directory) throws IOException {
    RocksStore.Settings settings = new RocksStore.Settings(1 << 20, 1 << 20, Duration.ofDays(7));
    try (RocksStore store = RocksStore.open(directory, settings)) {
      new Run(1, store).run();
    }
  }

  private final class Run {
    private final Random random;
    private final JournalModel model = new JournalModel();
    private final MachineUnderTest steady = new MachineUnderTest(100);
    private final MachineUnderTest troubled;
    private final List<JournalBatch> network = new ArrayList<>();
    private final List<Map.Entry<byte[], byte[]>> log = new ArrayList<>();
    private final long[] counts = new long[2];

    /** The events that a live query by tag has delivered so far. */
    private final List<StampedEvent> delivered = new ArrayList<>();

    private long offset;

    /** The length of the log at each moment when the members have changed to the next version. */
    private final List<Integer> upgradedAt = new ArrayList<>();

    Run(long seed, OrderedStore store) {
      random = new Random(seed);
      troubled = new MachineUnderTest(store, 1);
    }

    private <T> T any(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    void run() throws IOException {
      int second = random.nextInt(200);
      int third = second + 1 + random.nextInt(80);
      for (int step = 0; step < 300; step++) {
        if (step == second || step == third) {
          upgradedAt.add(log.size());
          steady.machine.useVersion(versionAt(log.size()));
        }
        network.add(newBatch(random.nextInt(8) == 0 ? 1 : 0, step));
        while (random.nextInt(4) != 0 && !network.isEmpty()) {
          int at = random.nextInt(3) == 0 ? random.nextInt(network.size()) : network.size() - 1;
          deliver(random.nextInt(4) == 0 ? network.get(at) : network.remove(at));
        }
        switch (random.nextInt(25)) {
          case 0 -> troubled.machine.commit(ByteBuffer.allocate(4).putInt(log.size()).array());
          case 1 -> {
            byte[] place = troubled.machine.rollback();
            replayFrom(place == null ? 0 : ByteBuffer.wrap(place).getInt());
          }
          case 2 -> restore(step);
          case 3 -> checkQueries();
          case 4, 5, 6 -> readOnePage();
          case 7 -> fireTimer();
          default -> {}
        }
      }
      checkQueries();
      while (!readOnePage()) {}
      assertThat(delivered).extracting(StampedEvent::stamp).isSorted().doesNotHaveDuplicates();
      assertThat(delivered)
          .containsAll(model.events.stream().filter(e -> e.event().tags().contains("t")).toList());
      assertThat(troubled.image()).isEqualTo(steady.image());
      assertThat(troubled.machine.hashOfState()).isEqualTo(steady.machine.hashOfState());
    }

    private int versionAt(int index) {
      return 1 + (int) upgradedAt.stream().filter(first -> first <= index).count();
    }

    private boolean isVersion2() {
      return versionAt(log.size() - 1) >= 2;
    }

    private void fireTimer() {
      steady.machine.timer(new Timers(), "removals");
      log.add(TIMER);
      replayFrom(log.size() - 1);
    }

    private OperationResult withClock(OperationResult result) {
      return isVersion2() && result.code() == Code.DONE
          ? new OperationResult(Code.DONE, model.clock())
          : result;
    }

    private JournalBatch newBatch(int process, int step) {
      List<JournalOperation> operations = new ArrayList<>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        addOperation(operations, any(IDS), ++counts[process]);
      }
      // The second process's clock jumps an hour ahead in the middle of the run.
      long skew = process == 0 ? 0 : TimeUnit.HOURS.toMicros(step < 150 ? -1 : 1);
      return new JournalBatch(process + 1, 10_000_000_000L + step * 5L + skew, 1, 0, operations);
    }

    private void addOperation(List<JournalOperation> to, String id, long count) {
      long highest = model.highest(id);
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> to.add(new JournalOperation.Open(id, count));
        case 3 -> to.add(new JournalOperation.Open("unused" + random.nextInt(9), count));
        case 4 -> {
          EntityState state = model.states.get(id);
          long revision = state == null ? 1 : state.revision() + 1;
          SerializedValue value =
              random.nextInt(4) == 0 ? null : MachineUnderTest.value("" + count);
          String tag = any(List.of("", "t", "tt"));
          to.add(new JournalOperation.PutState(id, count, revision, value, tag, count));
        }
        case 5 -> {
          byte[] bytes = ("" + count).getBytes(UTF_8);
          to.add(new JournalOperation.AddPart(id, count, 0, bytes));
          if (random.nextBoolean()) {
            to.add(new JournalOperation.SaveSnapshot(id, count, highest, count, 1, bytes));
          }
        }
        case 6 -> {
          if (to.isEmpty() && random.nextBoolean()) {
            to.add(
                new JournalOperation.DeleteEvents(
                    id, count % 2 == 0, random.nextLong(highest + 2)));
          } else {
            SnapshotCriteria older = SnapshotCriteria.ALL.withMaxSequenceNr(highest - 1);
            to.add(new JournalOperation.DeleteSnapshots(id, count, older));
          }
        }
        default -> {
          List<EntityEvent> events = new ArrayList<>();
          long number = highest;
          for (int i = random.nextInt(3); i >= 0; i--) {
            number += 1 + random.nextInt(5) / 4;
            List<String> tags = TAGS.stream().filter(tag -> random.nextBoolean()).toList();
            SerializedValue value = MachineUnderTest.value(count + "/" + i);
            events.add(new EntityEvent(number, "w", "a", value, i == 1 ? value : null, tags, i));
          }
          to.add(new JournalOperation.Append(id, count, true, highest, events));
        }
      }
    }

    private void deliver(JournalBatch batch) {
      byte[] command = batch.encode();
      byte[] answer = steady.machine.apply(1, command);
      log.add(Map.entry(command, answer));
      replayFrom(log.size() - 1);

      model.advanceTo(batch.micros());
      Iterator<OperationResult> results =
          Objects.requireNonNull(OperationResult.decode(answer)).iterator();
      for (JournalOperation operation : batch.operations()) {
        OperationResult result = results.next();
        codes.merge(result.code(), 1, Integer::sum);
        if (operation instanceof JournalOperation.Open open) {
          assertThat(result).isEqualTo(model.open(batch.bootId(), open, versionAt(log.size() - 1)));
        } else if (operation instanceof JournalOperation.Append write) {
          assertThat(result).isEqualTo(withClock(model.append(batch.bootId(), write)));
        } else if (operation instanceof JournalOperation.PutState put) {
          assertThat(result).isEqualTo(withClock(model.put(batch.bootId(), put)));
        } else if (operation instanceof JournalOperation.DeleteEvents deletion) {
          if (isVersion2() && !deletion.asOwner() && deletion.to() == 0) {
            model.disown(deletion.persistenceId(), versionAt(log.size() - 1));
          }
          if (model.mayDelete(batch.bootId(), deletion)) {
            deleted(deletion.persistenceId(), deletion.to(), result);
          } else {
            assertThat(result.code()).isIn(Code.FENCED, Code.DONE);
          }
        }
      }
    }

    /**
     * Applies a deletion to the model. In version 1, an unfinished deletion may already have
     * removed the oldest events.
     */
    private void deleted(String id, long to, OperationResult result) {
      if (result.code() == Code.DONE) {
        model.deleteTo(id, to);
        return;
      }
      assertThat(result.value()).isEqualTo(Math.min(to, model.highest(id)));
      List<Long> left = steady.numbersOf(id);
      if (to <= model.highest(id) && !isVersion2()) {
        model.deleteTo(id, left.isEmpty() ? to : Math.min(to, left.get(0) - 1));
      }
    }

    private void replayFrom(int index) {
      for (int at = index; at < log.size(); at++) {
        Map.Entry<byte[], byte[]> entry = log.get(at);
        troubled.machine.useVersion(versionAt(at));
        if (entry.equals(TIMER)) {
          troubled.machine.timer(new Timers(), "removals");
        } else {
          assertThat(troubled.machine.apply(1, entry.getKey())).isEqualTo(entry.getValue());
        }
      }
    }

    private void restore(int step) throws IOException {
      int index = log.size();
      ByteArrayOutputStream image = new ByteArrayOutputStream();
      try (CapturedState captured = steady.machine.capture()) {
        deliver(newBatch(0, step));
        captured.writeTo(image);
      }
      troubled.machine.restore(new ByteArrayInputStream(image.toByteArray()));
      replayFrom(index);
    }

    private boolean readOnePage() {
      PageQuery.Window window = new PageQuery.Window(offset, Long.MAX_VALUE, 4);
      JournalPage<StampedEvent> page =
          troubled.page(
              new PageQuery.EventsAfter(StampSelection.tag("t"), window), StampedEvent::read);
      delivered.addAll(page.items());
      offset = page.next();
      return page.atEnd();
    }

    private void checkQueries() {
      for (String id : IDS) {
        assertThat(troubled.eventsOf(id, 1 + random.nextInt(4)))
            .isEqualTo(model.events.stream().filter(e -> e.persistenceId().equals(id)).toList());
        assertThat(troubled.page(new PageQuery.StateOf(id), EntityState::read).items())
            .isEqualTo(Optional.ofNullable(model.states.get(id)).stream().toList());
        String snapshot = troubled.snapshotOf(id, SnapshotCriteria.ALL);
        assertThat(snapshot == null || snapshot.matches("(\\d+) \\1")).as(snapshot).isTrue();
      }
      int slice = Stamps.sliceOf(any(IDS));
      for (StampSelection selection :
          List.of(
              StampSelection.tag(any(TAGS)),
              StampSelection.slices("cart", 0, slice),
              StampSelection.slices(any(List.of("cart", "car", "")), slice, 1023))) {
        checkPages(
            window -> new PageQuery.EventsAfter(selection, window),
            StampedEvent::read,
            StampedEvent::stamp,
            model.events.stream()
                .filter(e -> selects(selection, e.persistenceId(), e.event().tags()))
                .toList());
        checkPages(
            window -> new PageQuery.StatesAfter(selection, window),
            EntityState::read,
            EntityState::stamp,
            model.states.values().stream()
                .filter(s -> selects(selection, s.persistenceId(), List.of(s.tag())))
                .toList());
      }
      checkPages(PageQuery.IdsAfter::new, StampedId::read, StampedId::stamp, model.ids);
    }

    private static boolean selects(StampSelection selection, String id, List<String> tags) {
      int slice = Math.abs(id.hashCode() % 1024);
      boolean isOfType =
          selection.name().isEmpty() ? !id.contains("|") : id.startsWith(selection.name() + "|");
      return selection.byTag()
          ? tags.contains(selection.name())
          : isOfType && selection.minSlice() <= slice && slice <= selection.maxSlice();
    }

    /**
     * Checks a full scan, and then random ranges whose bounds are at or next to an item's stamp
     * (its position in the journal).
     */
    private <T> void checkPages(
        Function<PageQuery.Window, PageQuery> query,
        Function<FieldInput, T> item,
        ToLongFunction<T> stamp,
        List<T> all) {
      for (int round = 0; round < (all.isEmpty() ? 1 : 4); round++) {
        long after = round == 0 ? -1 : stamp.applyAsLong(any(all)) + random.nextInt(3) - 1;
        long upTo = round < 3 ? Long.MAX_VALUE : stamp.applyAsLong(any(all)) - random.nextInt(2);
        List<T> found = new ArrayList<>();
        JournalPage<T> page;
        long next = after;
        do {
          PageQuery.Window window = new PageQuery.Window(next, upTo, 1 + random.nextInt(7));
          page = troubled.page(query.apply(window), item);
          assertThat(page.items()).hasSizeLessThanOrEqualTo(window.max());
          assertThat(page.next()).isGreaterThanOrEqualTo(page.atEnd() ? next : next + 1);
          found.addAll(page.items());
          next = page.next();
        } while (!page.atEnd());
        assertThat(found)
            .isEqualTo(
                all.stream()
                    .filter(one -> after < stamp.applyAsLong(one) && stamp.applyAsLong(one) <= upTo)
                    .toList());
      }
    }
  }
}

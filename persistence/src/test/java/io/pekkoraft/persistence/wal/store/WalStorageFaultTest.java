package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.TracedStorage;
import io.pekkoraft.persistence.file.TracedStorage.Call;
import io.pekkoraft.persistence.file.TracedStorage.Fate;
import io.pekkoraft.persistence.file.TracedStorage.Faults;
import io.pekkoraft.persistence.wal.format.WalException;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Fails each storage call in turn, and checks that all confirmed writes survive a restart. */
class WalStorageFaultTest {
  private static final int STEPS = 60;
  private static final Set<Call> NEED_SPACE =
      EnumSet.of(Call.CREATE, Call.WRITE, Call.RENAME, Call.SYNC_DIRECTORY);

  private int runs;
  private int latched;

  /** Fails the {@code nth} call of the given kinds, and optionally all later ones. */
  private static Faults fail(Set<Call> kinds, int nth, boolean permanently) {
    AtomicInteger seen = new AtomicInteger();
    return (call, number) -> {
      if (!kinds.contains(call)) {
        return Fate.DONE;
      }
      int count = seen.getAndIncrement();
      return count == nth || (permanently && count > nth) ? Fate.FAILED : Fate.DONE;
    };
  }

  /** Fails one flush. Until the next start, later flushes report success but do nothing. */
  private static Faults failFlushThenIgnoreFlushes(int nth) {
    AtomicInteger seen = new AtomicInteger();
    AtomicBoolean lies = new AtomicBoolean();
    return (call, number) -> {
      if (call == Call.LIST) {
        lies.set(false); // listing the directory means that the store is being reopened
      }
      if (call != Call.FLUSH) {
        return Fate.DONE;
      }
      if (seen.getAndIncrement() == nth) {
        lies.set(true);
        return Fate.FAILED;
      }
      return lies.get() ? Fate.CLAIMED : Fate.DONE;
    };
  }

  private static int callsOf(Set<Call> kinds, long seed) throws IOException {
    AtomicInteger seen = new AtomicInteger();
    TracedStorage storage =
        TracedStorage.empty()
            .with((call, number) -> {
              if (kinds.contains(call)) {
                seen.incrementAndGet();
              }
              return Fate.DONE;
            });
    WalWorkload.run(storage, seed, STEPS);
    return seen.get();
  }

  /** Runs a workload with faults, and checks recovery after both a kill and a power loss. */
  private void verify(Faults faults, long seed, String what) {
    runs++;
    TracedStorage storage = TracedStorage.empty().with(faults);
    WalHistory history = new WalHistory(storage::position);
    try {
      WalWorkload.run(storage, history, seed, STEPS);
    } catch (IOException | WalException named) {
      // An injected fault made opening or closing the store fail.
      history.latch();
    } catch (RuntimeException | AssertionError failure) {
      throw new AssertionError(what, failure);
    }
    if (history.hasFailed()) {
      latched++;
    }
    verify(storage.content(), history, storage.position(), what + ", killed");
    verify(storage.durable(), history, storage.position(), what + ", without power");
  }

  private static void verify(
      Map<String, byte[]> files, WalHistory history, int position, String what) {
    try {
      history.verify(SteppedStore.open(TracedStorage.of(files).provider()), position);
    } catch (IOException | RuntimeException | AssertionError failure) {
      throw new AssertionError(what, failure);
    }
  }

  @Test
  void a_failed_flush_fails_the_store_even_if_later_flushes_report_success() throws IOException {
    Set<Call> flush = EnumSet.of(Call.FLUSH);
    for (long seed = 1; seed <= 2; seed++) {
      int flushes = callsOf(flush, seed);
      for (int nth = 0; nth < flushes; nth++) {
        verify(failFlushThenIgnoreFlushes(nth), seed, "flush " + nth + " of workload " + seed);
      }
    }
    print("a flush that fails once, after which flushes falsely report success");
    assertThat(latched).isEqualTo(runs);
  }

  @Test
  void confirmed_writes_survive_a_full_disk_at_any_call() throws IOException {
    for (boolean permanently : new boolean[] {false, true}) {
      int calls = callsOf(NEED_SPACE, 3);
      for (int nth = 0; nth < calls; nth++) {
        verify(fail(NEED_SPACE, nth, permanently), 3, "call " + nth + ", for good: " + permanently);
      }
    }
    print("no space left at each call in turn, both once and permanently");
  }

  @Test
  void confirmed_writes_survive_an_error_in_any_call() throws IOException {
    Set<Call> all = EnumSet.allOf(Call.class);
    int calls = callsOf(all, 4);
    for (int nth = 0; nth < calls; nth++) {
      verify(fail(all, nth, false), 4, "call " + nth);
    }
    print("an error at each call in turn");
  }

  private void print(String what) {
    System.out.printf(
        "Faults of the storage: %s: %d runs, the store failed in %d%n", what, runs, latched);
  }
}

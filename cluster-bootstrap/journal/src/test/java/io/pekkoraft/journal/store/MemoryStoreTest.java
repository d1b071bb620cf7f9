package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.inMemory;
import static io.pekkoraft.journal.store.Stores.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MemoryStoreTest {
  private static final byte[] KEY = bytes("key");

  @Test
  void a_power_loss_at_any_call_leaves_the_confirmed_commit_or_the_next() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 300; run++) {
      SimulatedDirectory directory = new SimulatedDirectory();
      AtomicInteger callsLeft = new AtomicInteger(run % 30);
      SimulatedDirectory.Guard failing =
          (call, file, change) -> {
            if (callsLeft.getAndDecrement() <= 0) {
              throw new IOException("the power is gone");
            }
            change.happen();
          };
      AtomicInteger confirmed = new AtomicInteger();
      assertThatThrownBy(
              () -> {
                MemoryStore store = MemoryStore.open(directory.opened("/store", failing));
                for (int number = 1; number < 100; number++) {
                  store.put(KEY, bytes("" + number));
                  store.commit(bytes("" + number));
                  confirmed.set(number);
                }
              })
          .hasMessage("the power is gone");
      directory.losePower(random, true);

      try (MemoryStore store = inMemory(directory)) {
        String place = text(store.rollback());
        assertThat(place == null ? 0 : Integer.parseInt(place))
            .isBetween(confirmed.get(), confirmed.get() + 1);
        assertThat(text(store.get(KEY))).isEqualTo(place);
      }
    }
  }

  @Test
  void a_changed_byte_is_reported_as_damage() throws IOException {
    SimulatedDirectory directory = new SimulatedDirectory();
    try (MemoryStore store = inMemory(directory)) {
      store.put(KEY, bytes("value"));
      store.commit(bytes("1"));
    }
    directory.spoil("state", content -> content[content.length / 2] ^= 1);
    assertThatThrownBy(() -> inMemory(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("/store is damaged");
  }
}

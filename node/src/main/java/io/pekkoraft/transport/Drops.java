package io.pekkoraft.transport;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts dropped messages by reason. Thread-safe. */
final class Drops {
  private final Map<Transport.Drop, LongAdder> counts = new EnumMap<>(Transport.Drop.class);

  Drops() {
    for (Transport.Drop why : Transport.Drop.values()) {
      counts.put(why, new LongAdder());
    }
  }

  void add(Transport.Drop why) {
    Objects.requireNonNull(counts.get(why)).increment();
  }

  long count(Transport.Drop why) {
    return Objects.requireNonNull(counts.get(why)).sum();
  }
}

package io.pekkoraft.mailbox;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** The heap of this JVM, as its garbage collectors report it. */
final class ProcessHeap implements PauseBudget.Heap {
  private final Runtime runtime = Runtime.getRuntime();
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(GarbageCollectorMXBean.class::isInstance)
          .map(GarbageCollectorMXBean.class::cast)
          // ZGC and Shenandoah have a separate bean for their GC pauses, which reports no memory
          // sizes.
          .filter(collector -> !collector.getName().endsWith("Pauses"))
          // This bean reports G1's marking pauses, which do not collect the young generation's
          // garbage.
          .filter(collector -> !collector.getName().equals("G1 Concurrent GC"))
          .toList();
  private final List<String> pools =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .map(MemoryPoolMXBean::getName)
          .toList();

  @Override
  public long maxBytes() {
    return runtime.maxMemory();
  }

  @Override
  public long usedBytes() {
    return runtime.totalMemory() - runtime.freeMemory();
  }

  @Override
  public long collections() {
    return collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
  }

  @Override
  public long usedBytesAfterLastCollection() {
    return collectors.stream()
        .map(GarbageCollectorMXBean::getLastGcInfo)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(GcInfo::getEndTime))
        .map(this::usedBytesAfter)
        .orElseGet(this::usedBytes);
  }

  private long usedBytesAfter(GcInfo collection) {
    return collection.getMemoryUsageAfterGc().entrySet().stream()
        .filter(pool -> pools.contains(pool.getKey()))
        .mapToLong(pool -> pool.getValue().getUsed())
        .sum();
  }
}

package io.pekkoraft.mailbox;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heap of this JVM, as its garbage collectors report it. */
final class ProcessHeap implements LiveHeap.Heap {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessHeap.class);
  private static final Pattern YOUNG_COLLECTOR = Pattern.compile("Young|Copy|Scavenge|Minor");

  static final LiveHeap LIVE = new LiveHeap(new ProcessHeap());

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

  /**
   * Uses the JVM's diagnostic commands, because without this collection garbage would cost
   * messages. {@code GC.run} also works with {@code -XX:+DisableExplicitGC}. With {@code
   * -XX:+ExplicitGCInvokesConcurrent}, it leaves garbage in G1's old regions, but the slower {@code
   * GC.class_histogram} begins with a full collection even then.
   */
  @Override
  public void collectFully() {
    LOG.info("Collecting the whole heap, to see whether the messages of paused actors fill it");
    try {
      MBeanServer server = ManagementFactory.getPlatformMBeanServer();
      ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
      long before = fullCollections();
      server.invoke(commands, "gcRun", null, null);
      if (fullCollections() == before) {
        Object[] noOptions = {new String[0]};
        server.invoke(
            commands, "gcClassHistogram", noOptions, new String[] {String[].class.getName()});
      }
    } catch (JMException | JMRuntimeException unsupported) {
      System.gc();
    }
  }

  private long fullCollections() {
    return collectors.stream()
        .filter(collector -> !YOUNG_COLLECTOR.matcher(collector.getName()).find())
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  private long usedBytesAfter(GcInfo collection) {
    return collection.getMemoryUsageAfterGc().entrySet().stream()
        .filter(pool -> pools.contains(pool.getKey()))
        .mapToLong(pool -> pool.getValue().getUsed())
        .sum();
  }
}

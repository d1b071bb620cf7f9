package io.pekkoraft.persistence;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/** Measures the bytes that the current thread has allocated since this object was created. */
public final class Allocation {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final long before = THREADS.getCurrentThreadAllocatedBytes();

  public long bytes() {
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}

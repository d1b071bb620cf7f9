package io.pekkoraft.admin.files;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is built from some small files, and built again when they change, so that keys can
 * be replaced without a restart. If the new content is unusable, the previous value stays in use.
 * Safe for use by any thread.
 */
public final class ReloadedValue<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedValue.class);
  private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final List<Path> files;
  private final Function<List<SecretFile>, T> maker;
  private T made;
  private List<SecretFile> madeFrom;
  private String lastFault = "";
  private long lookedNanos = System.nanoTime();

  /**
   * @param maker builds the value from the files, in the given order; throws {@code
   *     IllegalArgumentException} if one is unusable
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public ReloadedValue(List<Path> files, Function<List<SecretFile>, T> maker) {
    this.files = files;
    this.maker = maker;
    this.madeFrom = files.stream().map(SecretFile::read).toList();
    this.made = maker.apply(madeFrom);
  }

  @Override
  public synchronized T get() {
    if (System.nanoTime() - lookedNanos >= CHECK_INTERVAL_NANOS) {
      lookedNanos = System.nanoTime();
      reload();
    }
    return made;
  }

  /** Reads the files now. A fault is logged once, however long it lasts. */
  public synchronized void reload() {
    try {
      List<SecretFile> now = files.stream().map(SecretFile::read).toList();
      if (!now.equals(madeFrom)) {
        made = maker.apply(now);
        madeFrom = now;
        LOG.info("{} changed; the new content is in use", files);
      }
      lastFault = "";
    } catch (IllegalArgumentException unusable) {
      String fault = String.valueOf(unusable.getMessage());
      if (!fault.equals(lastFault)) {
        LOG.warn("{}. The previous content stays in use.", fault);
      }
      lastFault = fault;
    }
  }
}

package io.pekkoraft.server.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value made of some small files, made anew once their content has changed: so keys are replaced
 * without a restart. What cannot be used does not take the place of what was. Safe for use by any
 * thread.
 */
final class FromFiles<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(FromFiles.class);
  private static final long LOOK_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

  /** Makes it of the files' contents, which are in their order. */
  interface Maker<T> {
    T make(List<byte[]> contents) throws IOException, GeneralSecurityException;
  }

  private final List<Path> files;
  private final Maker<T> maker;
  private List<byte[]> contents;
  private T made;
  private long lookedNanos = System.nanoTime();

  /**
   * @throws IllegalArgumentException if they cannot be read, or nothing can be made of them
   */
  FromFiles(List<Path> files, Maker<T> maker) {
    this.files = files;
    this.maker = maker;
    try {
      this.contents = read(files);
      this.made = maker.make(contents);
    } catch (IOException | GeneralSecurityException | RuntimeException unfit) {
      throw new IllegalArgumentException(files + ": " + unfit, unfit);
    }
  }

  private static List<byte[]> read(List<Path> files) throws IOException {
    List<byte[]> contents = new ArrayList<>();
    for (Path file : files) {
      contents.add(Files.readAllBytes(file));
    }
    return contents;
  }

  @Override
  public synchronized T get() {
    if (System.nanoTime() - lookedNanos >= LOOK_EVERY_NANOS) {
      lookedNanos = System.nanoTime();
      look();
    }
    return made;
  }

  /** Reads the files now. */
  synchronized void look() {
    try {
      List<byte[]> now = read(files);
      if (!Arrays.deepEquals(now.toArray(), contents.toArray())) {
        contents = now;
        made = maker.make(now);
        LOG.info("{} changed: what is there now is in use", files);
      }
    } catch (IOException | GeneralSecurityException | RuntimeException unfit) {
      LOG.warn(
          "{} cannot be used, and what was there before still is: {}", files, unfit.toString());
    }
  }
}

package io.pekkoraft.structures;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a read whenever the state may have changed. Only one read runs at a time. If any changes
 * are signalled during a read, one more read follows.
 */
final class ReadLoop {
  private static final Logger LOG = LoggerFactory.getLogger(ReadLoop.class);

  private final Supplier<CompletionStage<Boolean>> read;
  private Runnable end = () -> {};
  private boolean isReading;
  private boolean isWoken;
  private boolean isOver;

  /**
   * @param read starts a read. Its stage must not fail, and yields true to request an immediate
   *     retry
   */
  ReadLoop(Supplier<CompletionStage<Boolean>> read) {
    this.read = read;
  }

  /**
   * Subscribes to changes. The first read follows {@link #wake}.
   *
   * @param ended runs when the loop ends, possibly more than once
   */
  void begin(Changes changes, String prefix, Runnable ended) {
    Runnable stopWaking = changes.add(prefix, this::wake);
    Runnable remove =
        () -> {
          stopWaking.run();
          ended.run();
        };
    synchronized (this) {
      if (isOver) {
        remove.run();
        return;
      }
      end = remove;
    }
  }

  void wake() {
    synchronized (this) {
      isWoken = true;
      if (isReading || isOver) {
        return;
      }
      isReading = true;
      isWoken = false;
    }
    var unused =
        read.get()
            .whenComplete((again, failure) -> {
              if (failure != null) {
                LOG.error("a watcher has failed and receives no more changes", failure);
                end();
              }
            })
            .thenAccept(again -> {
              boolean isNeeded;
              synchronized (this) {
                isReading = false;
                isNeeded = again || isWoken;
              }
              if (isNeeded) {
                wake();
              }
            });
  }

  synchronized void end() {
    isOver = true;
    end.run();
  }
}

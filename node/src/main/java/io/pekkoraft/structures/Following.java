package io.pekkoraft.structures;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the state again whenever it may have changed. Only one read runs at a time, however often
 * it is woken meanwhile.
 */
final class Following {
  private static final Logger LOG = LoggerFactory.getLogger(Following.class);

  private final Supplier<CompletionStage<Boolean>> look;
  private Runnable end = () -> {};
  private boolean isLooking;
  private boolean isWoken;
  private boolean isOver;

  /**
   * @param look completed with whether to look again at once; never with an exception
   */
  Following(Supplier<CompletionStage<Boolean>> look) {
    this.look = look;
  }

  /**
   * What was found before may have changed meanwhile: so it looks at once.
   *
   * @param ended is run when it has ended, perhaps more than once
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
    wake();
  }

  void wake() {
    synchronized (this) {
      isWoken = true;
      if (isLooking || isOver) {
        return;
      }
      isLooking = true;
      isWoken = false;
    }
    var unused =
        look.get()
            .whenComplete(
                (again, failure) -> {
                  if (failure != null) {
                    LOG.error("a watcher has failed, and is told nothing more", failure);
                    end();
                  }
                })
            .thenAccept(
                again -> {
                  boolean isNeeded;
                  synchronized (this) {
                    isLooking = false;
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

package io.pekkoraft.cli.store;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program only as long as a lock is held. Until it is closed, a signal that ends this
 * process is passed on to the program, and the process waits so that the lock can be released.
 */
final class GuardedProcess implements AutoCloseable {
  private final Thread owner = Thread.currentThread();
  private final Thread hook = new Thread(this::onSignal, "pass the signal on");
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable Process process;
  private String loss = "";

  GuardedProcess() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** Returns the program's exit code. */
  int run(List<String> command, long token, Lock lock) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("PEKKO_RAFT_LOCK_TOKEN", Long.toString(token));
    Process started = start(builder);
    BlockingQueue<Boolean> events = new LinkedBlockingQueue<>();
    var unused = started.onExit().thenRun(() -> events.add(true));
    Thread renewer =
        new Thread(
            () -> {
              lock.keepRenewing();
              events.add(true);
            },
            "renew the lock");
    renewer.setDaemon(true);
    renewer.start();
    try {
      do {
        lock.stopAt().poll(events);
        loss = lock.loss();
      } while (loss.isEmpty() && started.isAlive());
    } finally {
      renewer.interrupt();
      if (started.isAlive()) {
        stop(started, lock.timeToStop());
      }
    }
    // A renewal that arrives after the release would take the lock again.
    renewer.join();
    return started.waitFor();
  }

  /** Returns why the lock was lost while the program ran; empty if it was not. */
  String loss() {
    return loss;
  }

  private synchronized Process start(ProcessBuilder builder) throws IOException {
    if (Thread.interrupted()) {
      throw new IOException("interrupted before the command was started");
    }
    process = builder.start();
    return process;
  }

  private static void stop(Process process, Duration grace) {
    List<ProcessHandle> all = tree(process.toHandle());
    all.forEach(ProcessHandle::destroy);
    CompletableFuture.allOf(
            all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
        .join();
    all.stream()
        .filter(ProcessHandle::isAlive)
        .flatMap(one -> tree(one).stream())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  private static List<ProcessHandle> tree(ProcessHandle root) {
    return Stream.concat(Stream.of(root), root.descendants()).toList();
  }

  private void onSignal() {
    synchronized (this) {
      if (process == null) {
        owner.interrupt();
      } else {
        tree(process.toHandle()).forEach(ProcessHandle::destroy);
      }
    }
    closed.join();
  }

  @Override
  public void close() {
    closed.complete(null);
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is running, and ends now.
    }
  }
}

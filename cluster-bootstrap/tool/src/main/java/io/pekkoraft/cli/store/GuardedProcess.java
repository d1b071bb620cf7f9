package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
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
 * Runs a program only as long as a lock is held. If this JVM receives a termination signal before
 * {@link #close}, it terminates the program and its children. It then waits for all of them to
 * exit, so that the lock is not released while they run.
 */
final class GuardedProcess implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Thread owner = Thread.currentThread();
  private final Thread hook = new Thread(this::onSignal, "pass the signal on");
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private @Nullable Process process;
  private volatile List<ProcessHandle> signalled = List.of();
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
        (started.isAlive() ? lock.stopAt() : Deadline.in(POLL_INTERVAL)).poll(events);
        loss = lock.loss();
      } while (loss.isEmpty() && isRunning(started));
    } finally {
      renewer.interrupt();
      if (isRunning(started)) {
        stop(started, lock.timeToStop());
      }
    }
    // Wait for the renewing thread to end, because a renewal that arrived after the lock's release
    // would acquire the lock again.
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

  /**
   * Returns whether the program, or any descendant that was sent a termination signal, is still
   * running. Descendants are checked because a shell exits at once on that signal and leaves its
   * children running. A process without a command line is a zombie. It counts as ended, because in
   * a container it may never be reaped.
   */
  private boolean isRunning(Process program) {
    return program.isAlive()
        || signalled.stream()
            .anyMatch(one -> one.isAlive() && one.info().commandLine().isPresent());
  }

  private void stop(Process program, Duration grace) {
    List<ProcessHandle> all =
        Stream.concat(tree(program.toHandle()).stream(), signalled.stream()).distinct().toList();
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
        signalled = tree(process.toHandle());
        signalled.forEach(ProcessHandle::destroy);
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
      // The JVM is shutting down, so the hook is already running. It returns because closed is now
      // complete.
    }
  }
}

package io.pekkoraft.bench;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A {@link MemberProcess} or {@link LoadProcess} as its parent sees it. Used by one thread. */
final class MemberHandle implements AutoCloseable {
  private final RunningProgram process;
  private final Map<String, CompletableFuture<String>> waiting = new ConcurrentHashMap<>();

  MemberHandle(Program member) {
    process = member.onLine(this::hear).start();
    var unused =
        process
            .endOfOutput()
            .thenRun(
                () -> {
                  IllegalStateException gone =
                      new IllegalStateException("a member's process has ended");
                  waiting.values().forEach(answer -> answer.completeExceptionally(gone));
                });
  }

  /** Returns the command for a JVM with the given maximum heap. */
  static Program java(Class<?> main, String heap) {
    return Program.java(
        main,
        "-Xmx" + heap,
        "-XX:+ExitOnOutOfMemoryError",
        // JDK 24 and later warn of what Pekko uses; older ones do not know the option.
        "-XX:+IgnoreUnrecognizedVMOptions",
        "--sun-misc-unsafe-memory-access=allow");
  }

  ProcessHandle handle() {
    return ProcessHandle.of(process.pid())
        .orElseThrow(() -> new IllegalStateException("a member's process has ended"));
  }

  private void hear(String line) {
    if (line.startsWith(MemberProcess.ANSWER)) {
      String[] answer = line.substring(MemberProcess.ANSWER.length()).split(" ", 2);
      complete(answer[0], answer[1]);
    } else {
      System.err.println(line);
    }
  }

  private void complete(String order, String text) {
    CompletableFuture<String> answer = waiting.remove(order);
    if (answer != null) {
      answer.complete(text);
    }
  }

  /**
   * Gives an order.
   *
   * @param order no other of the same first word may be unanswered
   */
  CompletableFuture<String> ask(String order) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    waiting.put(order.split(" ", 2)[0], answer);
    if (!process.isAlive()) {
      answer.completeExceptionally(new IllegalStateException("a member's process has ended"));
    }
    process.tell(order);
    return answer;
  }

  Standing standing() {
    return Standing.parse(ask("standing").join());
  }

  /** As {@code kill -9}; returns at once. */
  void kill() {
    process.kill();
  }

  /** Waits for its end. */
  @Override
  public void close() {
    process.closeInput();
    process.awaitEnd();
  }
}

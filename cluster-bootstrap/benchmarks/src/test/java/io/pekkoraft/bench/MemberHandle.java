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
    process = member.onLine(this::onOutputLine).start();
    var unused =
        process
            .endOfOutput()
            .thenRun(() -> {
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
        // The JDK would warn that Pekko uses Unsafe.
        "--sun-misc-unsafe-memory-access=allow");
  }

  ProcessHandle handle() {
    return ProcessHandle.of(process.pid())
        .orElseThrow(() -> new IllegalStateException("a member's process has ended"));
  }

  private void onOutputLine(String line) {
    if (line.startsWith(MemberProcess.ANSWER)) {
      String[] answer = line.substring(MemberProcess.ANSWER.length()).split(" ", 2);
      complete(answer[0], answer[1]);
    } else {
      System.err.println(line);
    }
  }

  private void complete(String request, String text) {
    CompletableFuture<String> answer = waiting.remove(request);
    if (answer != null) {
      answer.complete(text);
    }
  }

  /**
   * Sends a request to the process.
   *
   * @param request a line whose first word differs from that of every pending request
   */
  CompletableFuture<String> ask(String request) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    waiting.put(request.split(" ", 2)[0], answer);
    if (!process.isAlive()) {
      answer.completeExceptionally(new IllegalStateException("a member's process has ended"));
    }
    process.tell(request);
    return answer;
  }

  MemberState state() {
    return MemberState.parse(ask("state").join());
  }

  /** Sends SIGKILL, and returns at once. */
  void kill() {
    process.kill();
  }

  /** Waits for the process to exit. */
  @Override
  public void close() {
    process.closeInput();
    process.awaitEnd();
  }
}

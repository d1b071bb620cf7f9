package io.pekkoraft.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Runs one member in a child process. It reads requests from standard input, one per line, and
 * answers each with a line that starts with {@link #ANSWER}. It exits when its standard input
 * closes, so it never outlives its parent.
 *
 * <pre>
 * state               answered at once
 * usage               answered at once
 * applied COUNT       answered when COUNT commands are applied
 * write               answered when a new command is acknowledged
 * load ...            answered when the load has ended
 * </pre>
 */
final class MemberProcess {
  static final String ANSWER = "> ";

  private final Member member;

  private MemberProcess(Member member) {
    this.member = member;
  }

  /**
   * Runs a member.
   *
   * @param arguments the member's index, directory and settings, and the ports of all members
   */
  public static void main(String[] arguments) throws IOException {
    HeapWatch.start();
    try {
      new MemberProcess(
              new Member(
                  Integer.parseInt(arguments[0]),
                  Path.of(arguments[1]),
                  arguments[2],
                  Arrays.stream(arguments, 3, arguments.length).map(Integer::valueOf).toList()))
          .serveRequests();
    } catch (RuntimeException wrong) {
      System.err.println("a member has ended: " + wrong);
    } finally {
      // No orderly shutdown is needed, because the data is about to be deleted.
      Runtime.getRuntime().halt(1);
    }
  }

  private void serveRequests() throws IOException {
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String[] request = line.split(" ", 2);
      switch (request[0]) {
        case "state" -> answer("state", member.state().toLine());
        case "usage" ->
            answer(
                "usage",
                Usage.ofThisProcess(member.flushes(), member.counter().count(), member.term())
                    .toLine());
        case "applied" ->
            member
                .counter()
                .reaches(Long.parseLong(request[1]))
                .thenRun(() -> answer("applied", request[1]));
        case "write" -> new Thread(this::write, "write").start();
        case "load" -> new Thread(() -> load(Load.parse(request[1])), "load").start();
        default -> throw new IllegalArgumentException("unknown request: " + line);
      }
    }
  }

  private void write() {
    member.writeOnce();
    answer("write", "done");
  }

  private void load(Load load) {
    try {
      answer("load", member.run(load).toLine());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static void answer(String to, String text) {
    System.out.println(ANSWER + to + " " + text);
  }
}

package io.pekkoraft.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * One member in a process of its own. It takes orders as lines from standard input and answers each
 * with a line that starts with {@link #ANSWER}; it ends with its standard input, so never outlives
 * its parent.
 *
 * <pre>
 * standing            answered at once
 * usage               answered at once
 * applied COUNT       answered when so many commands are applied
 * write               answered when something that was proposed after the order is acknowledged
 * load ...            answered when it is over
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
   * @param arguments its index, its directory, settings, and the ports of all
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
          .obey();
    } catch (RuntimeException wrong) {
      System.err.println("a member has ended: " + wrong);
    } finally {
      // At once and in no order: its data are about to be deleted.
      Runtime.getRuntime().halt(1);
    }
  }

  private void obey() throws IOException {
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = orders.readLine(); line != null; line = orders.readLine()) {
      String[] order = line.split(" ", 2);
      switch (order[0]) {
        case "standing" -> answer("standing", member.standing().toLine());
        case "usage" ->
            answer(
                "usage",
                Usage.ofThisProcess(member.flushes(), member.counter().count(), member.term())
                    .toLine());
        case "applied" ->
            member
                .counter()
                .reaches(Long.parseLong(order[1]))
                .thenRun(() -> answer("applied", order[1]));
        case "write" -> new Thread(this::write, "write").start();
        case "load" -> new Thread(() -> load(Load.parse(order[1])), "load").start();
        default -> throw new IllegalArgumentException("no such order: " + line);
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

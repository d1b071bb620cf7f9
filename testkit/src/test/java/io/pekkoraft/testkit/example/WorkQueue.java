package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * A queue of tasks for workers. The commands are {@code add TASK}, {@code take}, which returns a
 * task, and {@code done TASK}. A taken task returns to the queue if it is not done within a minute,
 * or if the worker's session ends.
 */
final class WorkQueue implements StateMachine {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long NOBODY = 0;

  /** Maps each task to the session of the worker that has taken it. */
  private final Map<String, Long> tasks = new TreeMap<>();

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    String[] words = new String(command, UTF_8).split(" ", 2);
    return switch (words[0]) {
      case "add" -> answer(tasks.putIfAbsent(words[1], NOBODY) == null ? "added" : "known");
      case "take" -> answer(take(context));
      case "done" -> {
        context.cancelTimer(words[1]);
        yield answer(tasks.remove(words[1]) == null ? "unknown" : "thanks");
      }
      default -> answer("refused: add, take or done"); // an exception would stop all members
    };
  }

  private String take(CommandContext context) {
    for (Map.Entry<String, Long> task : tasks.entrySet()) {
      if (task.getValue() == NOBODY) {
        task.setValue(context.session());
        context.startTimer(task.getKey(), PATIENCE);
        return task.getKey();
      }
    }
    return "";
  }

  @Override
  public void timer(CommandContext context, String task) {
    tasks.replace(task, NOBODY);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    tasks.replaceAll((task, worker) -> worker == session ? NOBODY : worker);
  }

  private static byte[] answer(String text) {
    return text.getBytes(UTF_8);
  }

  /** Never called, because the overload with a context is overridden. */
  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeInt(tasks.size());
    for (Map.Entry<String, Long> task : tasks.entrySet()) {
      data.writeUTF(task.getKey());
      data.writeLong(task.getValue());
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    tasks.clear();
    DataInputStream data = new DataInputStream(in);
    for (int count = data.readInt(); count > 0; count--) {
      tasks.put(data.readUTF(), data.readLong());
    }
  }
}

package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A state machine with timers, effects and two versions that records all its input. The stored
 * baselines were written with it, so its commands and snapshots must not change.
 */
public final class Orders implements StateMachine {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Function<String, CompletionStage<?>> effects;

  /**
   * @param effects carries out an effect, given its content
   */
  public Orders(Function<String, CompletionStage<?>> effects) {
    this.effects = effects;
  }

  /** One line for each command, timer and ended session, in the order of the log. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("orders need the context of a command");
  }

  /** Commands are {@code timer NAME SECONDS}, {@code effect CONTENT}, or any other text. */
  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    String text = new String(command, UTF_8);
    String[] words = text.split(" ", -1);
    if (words[0].equals("timer")) {
      context.startTimer(words[1], Duration.ofSeconds(Long.parseLong(words[2])));
    } else if (words[0].equals("effect")) {
      context.effect(words[1].getBytes(UTF_8));
    }
    String line =
        "%s: index %d, time %s, session %d, version %d"
            .formatted(text, context.index(), context.time(), context.session(), context.version());
    lines.add(line);
    return line.getBytes(UTF_8);
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public int newestVersion() {
    return 2;
  }

  @Override
  public void timer(CommandContext context, String name) {
    lines.add("fired " + name);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    lines.add("ended " + session);
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    return effects.apply(new String(effect.content(), UTF_8));
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    out.write(String.join("\n", lines).getBytes(UTF_8));
  }

  @Override
  public void restore(InputStream in) throws IOException {
    lines.clear();
    lines.addAll(new String(in.readAllBytes(), UTF_8).lines().toList());
  }
}

package io.pekkoraft.simulated;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.example.CborSerializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;

/** A list of numbers. Its commands have one class, so that all kinds of them can share an entry. */
final class Steps extends Replicated<Steps.Taken> {
  enum Kind {
    PLAIN,
    REFUSED,
    POISON,
    POISONED_TIMER,
    EFFECT,
    LARGE_REPLY,
    /** Has another reply at a member that {@link #differs}. */
    IMPURE
  }

  record Taken(List<Integer> ids) implements CborSerializable {}

  /** Replies with the number of steps so far. */
  record Step(int id, Kind kind) implements Command<String>, CborSerializable {}

  record Mail(int step) implements CborSerializable {}

  static final int LARGE_BYTES = 100_000;

  private final Map<Integer, String> effectIds;
  private final boolean differs;

  /**
   * @param effectIds receives the id of each step's effect
   */
  Steps(Map<Integer, String> effectIds, boolean differs) {
    super("steps");
    this.effectIds = effectIds;
    this.differs = differs;
  }

  @Override
  protected Taken emptyState() {
    return new Taken(new ArrayList<>());
  }

  @Override
  protected Handlers<Taken> handlers() {
    return newHandlers()
        .fromVersion(2)
        .onCommand(Step.class, this::take)
        .onEffect(
            Mail.class,
            (mail, id) -> {
              effectIds.put(mail.step(), id);
              return CompletableFuture.completedFuture(Done.done());
            });
  }

  private Update<Taken, String> take(Taken state, Step step, HandlerContext context) {
    String reply = Integer.toString(state.ids().size() + 1);
    switch (step.kind()) {
      case PLAIN -> {}
      case REFUSED -> {
        return Update.refuse("on purpose");
      }
      case POISON -> throw new NoClassDefFoundError("on purpose, at step " + step.id());
      case POISONED_TIMER -> context.startTimer("poison", Duration.ZERO, new Step(-1, Kind.POISON));
      case EFFECT -> context.effect(new Mail(step.id()));
      case LARGE_REPLY -> reply = incompressible();
      case IMPURE -> reply = differs ? "other" : reply;
    }
    state.ids().add(step.id());
    return Update.of(state, reply);
  }

  private static String incompressible() {
    return new Random(1)
        .ints(LARGE_BYTES, '!', '~')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}

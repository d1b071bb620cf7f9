package io.pekkoraft.singleton.example;

import io.pekkoraft.singleton.FencingToken;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Hands out consecutive invoice numbers. It must be a singleton, because two instances would hand
 * out the same numbers.
 */
// docs: begin actor
public final class InvoiceNumbers {
  public sealed interface Command {}

  /** Asks for the next number. */
  public record Next(ActorRef<Issued> replyTo) implements Command, CborSerializable {}

  public record Issued(long number) implements CborSerializable {}

  /** Tells the instance that another process is about to take over. */
  public enum Stop implements Command {
    STOP
  }

  public static Behavior<Command> create(InvoiceTable table, FencingToken token) {
    return Behaviors.receive(Command.class)
        .onMessage(
            Next.class,
            next -> {
              long number = table.next(token.value()); // throws if it has seen a greater token
              next.replyTo().tell(new Issued(number));
              return Behaviors.same();
            })
        .onMessageEquals(Stop.STOP, Behaviors::stopped)
        .build();
  }

  private InvoiceNumbers() {}
}
// docs: end

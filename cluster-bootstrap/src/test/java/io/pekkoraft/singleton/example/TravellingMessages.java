package io.pekkoraft.singleton.example;

import org.apache.pekko.actor.typed.ActorRef;

/** Messages with an interface to bind a serializer to, as the documentation shows them. */
public final class TravellingMessages {
  private TravellingMessages() {}

  public interface Command {}

  public interface Travels {}

  public record Next(ActorRef<Issued> replyTo) implements Command, Travels {}

  public record Issued(long number) implements Travels {}
}

package greeter;

import io.pekkoraft.singleton.FencingToken;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The singleton. It answers with its node and its fencing token. */
public final class Greeter {
  /** Messages travel between processes, so application.conf binds this type to a serializer. */
  public interface CborSerializable {}

  public record Greet(ActorRef<Greeting> replyTo) implements CborSerializable {}

  public record Greeting(String node, long token) implements CborSerializable {}

  private Greeter() {}

  /** A real singleton would pass the token to its database, which then refuses older instances. */
  public static Behavior<Greet> create(String node, FencingToken token) {
    Main.print(
        "Node %s hosts the singleton with token %d. Try: kill -9 %d"
            .formatted(node, token.value(), ProcessHandle.current().pid()));
    return Behaviors.receiveMessage(
        greet -> {
          greet.replyTo().tell(new Greeting(node, token.value()));
          return Behaviors.same();
        });
  }
}

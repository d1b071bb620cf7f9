package greeter;

import greeter.Greeter.Greet;
import greeter.Greeter.Greeting;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** One node. It offers to host the singleton, and greets it ten times a second. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    ActorSystem.create(Behaviors.setup(Main::start), "greeter");
  }

  private static Behavior<Greeting> start(ActorContext<Greeting> context) {
    ActorSystem<Void> system = context.getSystem();
    String node = system.settings().config().getString("pekko-raft.node.id");

    // Every node calls init. The proxy reaches the instance wherever it runs.
    ActorRef<Greet> proxy =
        RaftSingleton.get(system)
            .init(RaftSingletonActor.of(token -> Greeter.create(node, token), "greeter"));

    Greet greet = new Greet(context.getSelf());
    system
        .scheduler()
        .scheduleWithFixedDelay(
            Duration.ZERO,
            Duration.ofMillis(100),
            () -> proxy.tell(greet),
            system.executionContext());
    return printNewInstances(node, 0);
  }

  private static Behavior<Greeting> printNewInstances(String node, long knownToken) {
    return Behaviors.receiveMessage(
        greeting -> {
          if (greeting.token() <= knownToken) {
            return Behaviors.same();
          }
          print(
              "Node %s gets answers from node %s with token %d."
                  .formatted(node, greeting.node(), greeting.token()));
          return printNewInstances(node, greeting.token());
        });
  }

  static void print(String line) {
    System.out.println("%1$tT.%1$tL %2$s".formatted(LocalTime.now(ZoneId.systemDefault()), line));
  }
}

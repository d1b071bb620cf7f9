package greeter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import greeter.Greeter.Greet;
import greeter.Greeter.Greeting;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the guardian of {@link Main}, with its application.conf, on three simulated processes. */
class GreeterTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  final ApplicationTestKit kit =
      ApplicationTestKit.ofGuardian(node -> Behaviors.setup(GreeterTest::start));

  @ApplicationTest(seeds = 1)
  void all_nodes_reach_one_newer_instance_after_faults(ApplicationCluster cluster) {
    Greeting first = greet(cluster, "a");
    cluster.crash(first.node());
    cluster.elapse(Duration.ofSeconds(5));
    cluster.start(first.node());
    cluster.faults(Duration.ofSeconds(30));
    cluster.elapse(Duration.ofSeconds(10));

    Greeting last = greet(cluster, "a");
    assertTrue(last.token() > first.token());
    assertEquals(last, greet(cluster, "b"));
    assertEquals(last, greet(cluster, "c"));
  }

  private static Greeting greet(ApplicationCluster cluster, String node) {
    cluster.elapse(Duration.ofMillis(1)); // the guardian has started the singleton by then
    return cluster.await("a greeting", LIMIT, cluster.on(node, GreeterTest::ask));
  }

  private static CompletionStage<Greeting> ask(ActorSystem<?> system) {
    // A second init of a name starts nothing, and returns the proxy of the first.
    ActorRef<Greet> proxy =
        RaftSingleton.get(system).init(RaftSingletonActor.of(Behaviors.<Greet>empty(), "greeter"));
    return AskPattern.ask(proxy, Greet::new, LIMIT, system.scheduler());
  }

  /** Calls {@code Main.start}, which is private. */
  @SuppressWarnings("unchecked")
  private static Behavior<Greeting> start(ActorContext<Greeting> context) {
    Method start =
        ReflectionSupport.findMethod(Main.class, "start", ActorContext.class).orElseThrow();
    return (Behavior<Greeting>) ReflectionSupport.invokeMethod(start, null, context);
  }
}

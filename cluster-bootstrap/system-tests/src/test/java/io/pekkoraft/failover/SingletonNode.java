package io.pekkoraft.failover;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One of three processes that share a singleton {@link Instance}. Each process has a {@link User}
 * that sends questions to the singleton. The process reads these commands from standard input:
 *
 * <ul>
 *   <li>{@code ask MILLIS}: sends questions at this interval; 0 stops them
 *   <li>{@code burst COUNT}: sends that many questions at once
 *   <li>{@code hold MILLIS}: sends one question whose handler blocks for that time
 *   <li>{@code look}: reports {@code answered} at the next answer, from any instance
 *   <li>{@code standing ID}: reports {@code standing} with ID and this node's {@link
 *       Hosting.Standing}
 *   <li>{@code lead ID}: transfers the leadership to node ID, if this node is the leader
 *   <li>{@code flush ID}: reports {@code flushed} with ID
 * </ul>
 */
public final class SingletonNode {
  static final String SYSTEM = "pekko-raft";

  private final Hosting hosting;
  private final User user;

  private SingletonNode(Hosting hosting, User user) {
    this.hosting = hosting;
    this.user = user;
  }

  public static void main(String[] words) {
    NodeArguments arguments = NodeArguments.parse(words);
    Variant variant = arguments.variant();
    Config common =
        ConfigFactory.parseString(
            """
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            pekko.logging-filter = "org.apache.pekko.event.slf4j.Slf4jLoggingFilter"
            pekko.log-dead-letters = off
            pekko.log-dead-letters-during-shutdown = off
            """);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            SYSTEM,
            variant.setup(
                variant
                    .configuration(arguments)
                    .withFallback(common)
                    .withFallback(ConfigFactory.load())));
    Instance.Factory instances = new Instance.Factory(arguments.node(), arguments.resource());
    Hosting hosting = variant.start(system, arguments, instances);
    User user = new User(system, hosting.proxy(), arguments.node());
    SingletonNode node = new SingletonNode(hosting, user);
    endWithInput(line -> node.execute(List.of(line.split(" ", -1))));
    Report.say("ready");
  }

  /** Passes each line of standard input to the consumer, and halts the JVM at the end of input. */
  public static void endWithInput(Consumer<String> lines) {
    Thread thread =
        new Thread(
            () -> {
              try (BufferedReader input =
                  new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
                input.lines().forEach(lines);
              } catch (IOException ended) {
                // A read error is treated like the end of input.
              }
              Runtime.getRuntime().halt(0);
            },
            "input");
    thread.setDaemon(true);
    thread.start();
  }

  private void execute(List<String> words) {
    String argument = words.get(words.size() - 1);
    switch (words.get(0)) {
      case "ask" -> user.askEvery(Integer.parseInt(argument));
      case "burst" -> user.burst(Integer.parseInt(argument));
      case "hold" -> user.ask(Integer.parseInt(argument));
      case "look" -> user.look();
      case "standing" -> sayStanding(argument);
      case "lead" -> hosting.handLeadershipTo(argument);
      case "flush" -> Report.say("flushed", argument);
      default -> Report.say("unknown", argument);
    }
  }

  private void sayStanding(String id) {
    hosting
        .standing()
        .thenAccept(s -> Report.say("standing", id, s.complete(), s.leads(), s.term()));
  }
}

package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testing.Program;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.Option;

/** Queues messages in a mailbox that the {@link Gate} has paused, in a JVM with a small heap. */
@Tag("slow")
class PauseHeapIT {
  private static final int MESSAGE_BYTES = 32 * 1024;

  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseG1GC", "-XX:+UseSerialGC"})
  void the_gate_is_full_before_queued_messages_exhaust_the_heap_but_garbage_does_not_fill_it(
      String collector) throws Exception {
    String output =
        Program.java(
                PauseHeapIT.class,
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+DisableExplicitGC",
                "-XX:+ExplicitGCInvokesConcurrent",
                collector)
            .output();
    assertThat(output).contains("full of garbage: false", "full after the pause: false");
  }

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "paused");
    var classic = system.classicSystem();
    var owner = classic.deadLetters();
    MessageQueue queue =
        classic
            .mailboxes()
            .lookup("pekko-raft.downing.mailbox")
            .create(Option.apply(owner), Option.apply(classic));
    Gate gate = Gate.of(system);
    Consumer<Object> send =
        message -> {
          queue.enqueue(owner, Envelope.apply(message, owner, classic));
          gate.update(State.PAUSED, 0);
        };
    // This cache keeps its entries long enough for them to die in the old generation.
    byte[][] recent = new byte[1024][];
    for (int i = 0; i < 20_000; i++) {
      recent[i % recent.length] = new byte[MESSAGE_BYTES];
      send.accept(recent);
    }
    System.out.println("full of garbage: " + gate.isFull());
    while (!gate.isFull()) {
      send.accept(new byte[MESSAGE_BYTES]);
    }
    System.out.println("full with " + queue.numberOfMessages() + " messages");
    gate.update(State.RUNNING, 0);
    System.out.println("full after the pause: " + gate.isFull());
    system.terminate();
  }
}

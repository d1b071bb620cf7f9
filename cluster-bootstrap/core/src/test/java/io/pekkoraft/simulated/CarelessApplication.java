package io.pekkoraft.simulated;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.example.CborSerializable;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A singleton and a replicated state that make ordinary mistakes on request. */
final class CarelessApplication {
  record Note(String text) implements CborSerializable {}

  record Question(ActorRef<Note> replyTo) implements CborSerializable {}

  record Unbound() {}

  record Lines(List<String> all) implements CborSerializable {}

  record Write(String text) implements Command<Object>, CborSerializable {}

  record FirstLine() implements Query<String>, CborSerializable {}

  static final class Diary extends Replicated<Lines> {
    /** Gives each member another line, in a way that only a comparison of the members finds. */
    private static final AtomicLong LINES = new AtomicLong();

    Diary() {
      super("diary");
    }

    @Override
    protected Lines emptyState() {
      return new Lines(List.of());
    }

    @Override
    protected Handlers<Lines> handlers() {
      return newHandlers()
          .onCommand(Write.class, Diary::write)
          .onQuery(FirstLine.class, (lines, query) -> lines.all().get(0));
    }

    private static Update<Lines, Object> write(Lines lines, Write write) {
      String line =
          switch (write.text()) {
            case "throw" -> throw new NullPointerException("no line");
            case "refuse" -> throw new IllegalArgumentException("not this line");
            case "random" -> "line " + LINES.incrementAndGet();
            default -> write.text();
          };
      return Update.of(
          new Lines(Stream.concat(lines.all().stream(), Stream.of(line)).toList()),
          line.equals("unbound reply") ? new Unbound() : "written");
    }
  }

  final List<String> received = new ArrayList<>();
  private final Instances instances = Instances.of("reader");
  private final IdentityHashMap<ActorSystem<?>, ActorRef<Object>> proxies = new IdentityHashMap<>();
  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Lines>> diaries =
      new IdentityHashMap<>();

  ApplicationTestKit withSingleton() {
    return ApplicationTestKit.of(system ->
            proxies.put(
                system,
                RaftSingleton.get(system)
                    .init(
                        RaftSingletonActor.of(
                            token -> instances.observed(token.value(), reader()), "reader"))))
        .config("include classpath(\"pekko-raft-application.conf\")");
  }

  ApplicationTestKit withDiary() {
    return ApplicationTestKit.of(
        system -> diaries.put(system, PekkoRaft.get(system).start(new Diary())));
  }

  Behavior<Object> reader() {
    return Behaviors.receiveMessage(message -> {
      if (message instanceof Question question) {
        question.replyTo().tell(new Note("answer"));
      } else if (message.equals(new Note("throw"))) {
        throw new NullPointerException("no note");
      } else if (message instanceof Note note) {
        received.add(note.text());
      }
      return Behaviors.same();
    });
  }

  /** Waits until all proxies know the singleton, and returns its process. */
  String awaitHost(ApplicationCluster cluster) {
    cluster.await("an instance", Duration.ofSeconds(10), () -> instances.alive() == 1);
    cluster.elapse(Duration.ofMillis(300));
    return instances.processes().get(0);
  }

  ActorRef<Object> proxy(ActorSystem<?> system) {
    return Objects.requireNonNull(proxies.get(system));
  }

  void tell(ApplicationCluster cluster, String process, Object message) {
    cluster.machine(process).run(() -> proxy(cluster.system(process)).tell(message));
  }

  ReplicatedRef<Lines> diary(ApplicationCluster cluster, String process) {
    return Objects.requireNonNull(diaries.get(cluster.system(process)));
  }
}

package scheduler;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.ReplicatedRef;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;

/** Runs a member and a worker, and sends the commands that you type. */
public class Main {
  private static final Duration WORK = Duration.ofSeconds(2);

  public static void main(String[] args) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "scheduler");
    try {
      ReplicatedRef<Jobs.State> jobs = start(system, System.out::println);
      jobs.member().subscribe(Main::printLeader);
      Scanner input = new Scanner(System.in);
      while (input.hasNextLine()) {
        handle(jobs, input.nextLine().strip());
      }
    } finally {
      system.terminate();
    }
  }

  static ReplicatedRef<Jobs.State> start(ActorSystem<?> system, Consumer<String> out) {
    Jobs definition = new Jobs((report, id) -> print(out, "Finished " + report.job()));
    ReplicatedRef<Jobs.State> jobs = PekkoRaft.get(system).start(definition);
    new Worker(system, jobs, claim -> work(system, out, claim)).run();
    return jobs;
  }

  private static CompletionStage<Done> work(
      ActorSystem<?> system, Consumer<String> out, Jobs.Claim claim) {
    CompletionStage<Done> printed = print(out, "Working on " + claim.job());
    return Patterns.after(WORK, system, () -> printed);
  }

  private static CompletionStage<Done> print(Consumer<String> out, String line) {
    out.accept(line);
    return CompletableFuture.completedFuture(Done.done());
  }

  private static void handle(ReplicatedRef<Jobs.State> jobs, String line) {
    String[] words = line.split(" +");
    if (line.matches("submit +\\w{1,60}")) {
      send(jobs, line, new Jobs.Submit(words[1]));
    } else if (line.matches("daily +\\w{1,60} +([01]\\d|2[0-3])(:[0-5]\\d){1,2}")) {
      send(jobs, line, new Jobs.Daily(words[1], LocalTime.parse(words[2])));
    } else {
      System.out.println("Type 'submit JOB', or 'daily JOB HH:MM' with a time in UTC");
    }
  }

  private static void send(ReplicatedRef<Jobs.State> jobs, String line, Command<Done> command) {
    jobs.ask(command)
        .thenApply(done -> "Accepted " + line)
        .exceptionally(failure -> "Failed: " + failure.getCause().getMessage())
        .thenAccept(System.out::println);
  }

  private static void printLeader(GroupEvent event) {
    if (event instanceof GroupEvent.LeaderChanged changed && changed.leader() != null) {
      System.out.println("The leader is " + changed.leader());
    }
  }
}

package theater;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import java.util.Scanner;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

public class Main {
  public static void main(String[] args) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "theater");
    try {
      ReplicatedRef<Seats.State> seats = PekkoRaft.get(system).start(new Seats());
      System.out.println("Started with pid " + ProcessHandle.current().pid());
      seats.member().subscribe(Main::printLeader);

      Scanner input = new Scanner(System.in);
      while (input.hasNextLine()) {
        handle(seats, input.nextLine().strip().split(" +"));
      }
    } finally {
      system.terminate();
    }
  }

  private static void handle(ReplicatedRef<Seats.State> seats, String[] words) {
    if (words[0].equals("reserve") && words.length == 3) {
      printOwner(words[1], seats.ask(new Seats.Reserve(words[1], words[2])));
    } else if (words[0].equals("owner") && words.length == 2) {
      printOwner(words[1], seats.read(new Seats.GetOwner(words[1])));
    } else {
      System.out.println("Type 'reserve SEAT CUSTOMER' or 'owner SEAT'");
    }
  }

  private static void printOwner(String seat, CompletionStage<String> reply) {
    reply
        .thenApply(owner -> "Seat " + seat + " belongs to " + owner)
        .exceptionally(failure -> "Failed: " + failure.getCause().getMessage())
        .thenAccept(System.out::println);
  }

  private static void printLeader(GroupEvent event) {
    if (event instanceof GroupEvent.LeaderChanged changed && changed.leader() != null) {
      System.out.println("The leader is " + changed.leader());
    }
  }
}

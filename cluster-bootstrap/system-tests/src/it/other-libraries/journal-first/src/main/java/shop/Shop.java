package shop;

import io.pekkoraft.journal.JournalMigration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Runs the steps named in the arguments, prints their results, and halts as if it were killed. */
public final class Shop {
  private Shop() {}

  public static void main(String[] steps) {
    try {
      ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
      for (String step : steps) {
        System.out.println(step + ": " + run(step, system));
      }
      Runtime.getRuntime().halt(0);
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static Object run(String step, ActorSystem<Void> system) throws Exception {
    return switch (step) {
      case "journal" -> Visits.add(system);
      case "streams" -> Orders.countTea();
      case "r2dbc" -> Prices.sum();
      case "import" ->
          JournalMigration.of(system, "jdbc-journal", JournalMigration.NONE, JournalMigration.NONE)
              .importAll();
      default -> throw new IllegalArgumentException(step);
    };
  }
}

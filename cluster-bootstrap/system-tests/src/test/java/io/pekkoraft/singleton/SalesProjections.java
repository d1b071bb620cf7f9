package io.pekkoraft.singleton;

import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.singleton.SalesDatabase.InsertSale;
import io.pekkoraft.singleton.SalesDatabase.Session;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/** The example of {@code docs/fenced-database.md}. */
final class SalesProjections {
  private SalesProjections() {}

  // docs: begin projection
  static void start(ActorSystem<?> system, DataSource pool) {
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            "sales",
            4,
            id -> Fenced.withDataSource(pool, "sales-" + id, fenced -> sales(system, id, fenced)),
            ProjectionBehavior.stopMessage());
  }

  static Behavior<ProjectionBehavior.Command> sales(
      ActorSystem<?> system, int id, DataSource database) {
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(
            ProjectionId.of("sales", Integer.toString(id)),
            EventSourcedProvider.eventsBySlices(
                system, RaftReadJournal.IDENTIFIER, "Order", id * 256, id * 256 + 255),
            () -> new Session(database),
            InsertSale::new,
            system));
  }
  // docs: end
}

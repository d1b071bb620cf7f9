package io.pekkoraft.testkit.real;

import io.pekkoraft.testing.Postgresql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a group on pekko-persistence-jdbc, with a {@link Postgresql} server that this test starts:
 * {@code mvn -pl testkit -am test -Dtest=PostgresqlStoresTest}.
 */
@Tag("extended")
@Tag("machine")
class PostgresqlStoresTest {
  @TempDir Path temp;

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void the_whole_system_runs_on_postgresql_with_only_configuration_changes()
      throws SQLException, IOException, InterruptedException {
    try (Postgresql server = new Postgresql(temp)) {
      JdbcStores.writeSnapshotStopAndGoOn(
          new JdbcStores.Database(
              "slick.jdbc.PostgresProfile$",
              "org.postgresql.Driver",
              "jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres",
              "raft",
              "/schema/postgres/postgres-create-schema.sql"),
          temp.resolve("members"));
    }
  }
}

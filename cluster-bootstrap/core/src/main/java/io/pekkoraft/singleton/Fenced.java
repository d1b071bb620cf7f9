package io.pekkoraft.singleton;

import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * Lets a PostgreSQL or H2 database refuse the transactions of a singleton instance that has been
 * replaced. {@code docs/fenced-database.md} has an example and the limits.
 */
@ApiMayChange
public final class Fenced {
  private Fenced() {}

  /**
   * As {@link #dataSource(DataSource, String, FencingToken)} with the name {@code default}. Use it
   * only if the schema has one singleton: two singletons with one name lock each other out.
   */
  public static DataSource dataSource(DataSource source, FencingToken token) throws SQLException {
    return dataSource(source, "default", token);
  }

  /**
   * Records the token in the table {@code pekko_raft_fence}, and returns a data source that checks
   * it at each commit. When this method has returned, no fenced transaction with the same name and
   * a smaller token can commit. The call blocks, and creates the table if it is missing.
   *
   * @param source usually a connection pool, which stays usable for other work
   * @param name the name of the singleton, of 1 to 255 characters
   * @throws StaleTokenException if the database has seen a greater token
   * @throws SQLException if the database fails, or is neither PostgreSQL nor H2
   */
  public static DataSource dataSource(DataSource source, String name, FencingToken token)
      throws SQLException {
    return new FencedDataSource(source, FenceRow.claim(source, name, token.value()));
  }
}

package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.japi.function.Function;

/**
 * Lets a PostgreSQL or H2 database refuse the transactions of an instance that has been replaced.
 * The instance can be a singleton, a sharded entity or a projection. {@code
 * docs/fenced-database.md} has an example and the limits.
 */
@StableApi
public final class Fenced {
  private Fenced() {}

  /**
   * Calls {@link #dataSource(DataSource, String, FencingToken)} with the name {@code default}. Use
   * it only if just one singleton writes to the database schema: two singletons with one name lock
   * each other out.
   */
  public static DataSource dataSource(DataSource source, FencingToken token) throws SQLException {
    return dataSource(source, "default", token);
  }

  /**
   * Records the token in the table {@code pekko_raft_fence}, and returns a data source that checks
   * it at each commit. When this method has returned, no fenced transaction with the same name and
   * a smaller token can commit. The call blocks, and creates the table if it is missing.
   *
   * <p>If the database refuses the token that a {@link RaftSingleton} was given, the instance is
   * stopped, and the next one gets a new token.
   *
   * @param source usually a connection pool, which stays usable for other work
   * @param name the name of the singleton, of 1 to 255 characters
   * @throws StaleTokenException if the database has seen a greater token
   * @throws SQLException if the database fails, or is neither PostgreSQL nor H2
   */
  public static DataSource dataSource(DataSource source, String name, FencingToken token)
      throws SQLException {
    FencedDataSource fenced =
        new FencedDataSource(source, name, token, refusal -> TokenWatch.report(token));
    fenced.claim();
    return fenced;
  }

  /**
   * Fences the database of an actor whose node is chosen by Pekko, such as a projection in a {@code
   * ShardedDaemonProcess}. At each start the actor gets a new token, as with {@link #withToken}. It
   * also gets a data source that checks this token, like the one from {@link
   * #dataSource(DataSource, String, FencingToken)}.
   *
   * <p>The data source records the token before it hands out its first connection, so the actor's
   * start never waits for the database. When the database refuses the token, the actor fails with
   * an {@link IllegalStateException}. Supervise the returned behavior, and not the behavior that
   * the factory creates, so that a restart gets a new token.
   *
   * @param name a name of 1 to 255 characters. All instances that replace each other must use the
   *     same name, and no other actor may use it
   * @param factory creates the actor's behavior from the fenced data source
   */
  public static <T> Behavior<T> withDataSource(
      DataSource source, String name, Function<DataSource, Behavior<T>> factory) {
    FenceRow.checkName(name);
    return FencedActor.create(
        (token, onRefusal) -> factory.apply(new FencedDataSource(source, name, token, onRefusal)));
  }

  /**
   * Gives an actor a new token from the coordination group at each start. The actor's messages wait
   * until the token arrives. If the configuration includes {@code pekko-raft-cluster.conf}, a
   * sharded entity, a daemon process or a singleton has a greater token than every instance that it
   * replaces, however long the old instance was frozen.
   *
   * @param factory creates the actor's behavior from the token
   */
  public static <T> Behavior<T> withToken(Function<FencingToken, Behavior<T>> factory) {
    return FencedActor.create((token, onRefusal) -> factory.apply(token));
  }
}

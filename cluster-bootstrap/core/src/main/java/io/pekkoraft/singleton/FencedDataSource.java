package io.pekkoraft.singleton;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.function.Consumer;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Hands out the connections of another data source as {@link FencedConnection}s. */
final class FencedDataSource implements DataSource {
  private final DataSource source;
  private final String name;
  private final FencingToken token;
  private final Consumer<SQLException> onRefusal;
  private volatile @Nullable FenceRow row;

  FencedDataSource(
      DataSource source, String name, FencingToken token, Consumer<SQLException> onRefusal) {
    this.source = source;
    this.name = name;
    this.token = token;
    this.onRefusal = onRefusal;
  }

  /** Records the token at the first call. Concurrent calls are safe, as recording is idempotent. */
  FenceRow claim() throws SQLException {
    FenceRow claimed = row;
    if (claimed == null) {
      claimed = FenceRow.claim(source, name, token.value(), onRefusal);
      row = claimed;
    }
    return claimed;
  }

  @Override
  public Connection getConnection() throws SQLException {
    FenceRow claimed = claim();
    return FencedConnection.around(source.getConnection(), claimed);
  }

  @Override
  public Connection getConnection(String user, String password) throws SQLException {
    FenceRow claimed = claim();
    return FencedConnection.around(source.getConnection(user, password), claimed);
  }

  @Override
  public @Nullable PrintWriter getLogWriter() throws SQLException {
    return source.getLogWriter();
  }

  @Override
  public void setLogWriter(@Nullable PrintWriter writer) throws SQLException {
    source.setLogWriter(writer);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return source.getLoginTimeout();
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    source.setLoginTimeout(seconds);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return source.getParentLogger();
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return FencedConnection.unwrap(this, type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return type.isInstance(this);
  }
}

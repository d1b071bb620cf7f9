package io.pekkoraft.singleton;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a connection in a proxy that checks the fencing token in a {@link FenceRow} before each
 * commit. The statements, result sets, arrays and metadata of the connection are proxies too,
 * because the application could otherwise reach the unfenced connection through them.
 */
final class FencedConnection {
  private static final List<Class<?>> WRAPPED =
      List.of(
          CallableStatement.class,
          PreparedStatement.class,
          Statement.class,
          ResultSet.class,
          DatabaseMetaData.class,
          Array.class);
  private static final List<String> ROW_CHANGES = List.of("insertRow", "updateRow", "deleteRow");
  private static final List<String> UPDATES =
      List.of("executeUpdate", "executeLargeUpdate", "executeBatch", "executeLargeBatch");

  private final Connection connection;
  private final FenceRow row;

  /** Keeps another thread's statement or rollback from coming between a check and its commit. */
  private final Object lock = new Object();

  private boolean inTransaction;
  private boolean hasUpdated;

  /**
   * Whether a Blob or Clob was handed out. Such an object can begin a transaction and write data
   * without this class seeing the call.
   */
  private volatile boolean gaveLargeObject;

  private FencedConnection(Connection connection, FenceRow row) {
    this.connection = connection;
    this.row = row;
  }

  static Connection around(Connection connection, FenceRow row) {
    return (Connection)
        new FencedConnection(connection, row).new Handler(Connection.class, connection, null).proxy;
  }

  static <T> T unwrap(Object fenced, Class<T> type) throws SQLException {
    if (!type.isInstance(fenced)) {
      throw new SQLException(
          "A fenced data source gives no access to "
              + type.getName()
              + ", which could commit without the token. Use the JDBC interfaces.");
    }
    return type.cast(fenced);
  }

  private interface Call {
    @Nullable Object run() throws Throwable;
  }

  /** Runs the call and commits. Any failure rolls the transaction back. */
  private @Nullable Object commitAfter(Call call) throws Throwable {
    try {
      Object result = call.run();
      row.check(connection, hasUpdated);
      connection.commit();
      return result;
    } catch (Throwable failure) {
      try {
        connection.rollback();
      } catch (SQLException broken) {
        failure.addSuppressed(broken);
        connection.close(); // restoring auto-commit would commit the work
      }
      throw failure;
    } finally {
      inTransaction = false;
      hasUpdated = false;
    }
  }

  private @Nullable Object execute(Object target, String method, Call call) throws Throwable {
    synchronized (lock) {
      hasUpdated |= UPDATES.contains(method);
      if (!connection.getAutoCommit()) {
        inTransaction = true;
        return call.run();
      }
      if (target instanceof Statement statement) {
        statement.setFetchSize(0); // the commit would close PostgreSQL's cursor
      }
      connection.setAutoCommit(false);
      try {
        return commitAfter(call);
      } finally {
        if (!connection.isClosed()) {
          connection.setAutoCommit(true);
        }
      }
    }
  }

  /** Handles the methods of the connection that can end a transaction. */
  private @Nullable Object control(String method, Object[] arguments, Call call) throws Throwable {
    synchronized (lock) {
      if (connection.isClosed() || connection.getAutoCommit()) {
        return call.run();
      }
      switch (method) {
        case "commit" -> {
          return commitAfter(() -> null);
        }
        case "setAutoCommit" -> {
          if ((Boolean) arguments[0]
              && (inTransaction
                  || (gaveLargeObject && row.mayHaveWrittenLargeObject(connection)))) {
            commitAfter(() -> null);
          }
        }
        case "rollback" -> {
          call.run();
          inTransaction &= arguments.length > 0; // only a full rollback ends the transaction
          hasUpdated &= inTransaction;
          return null;
        }
        case "close" -> {
          try (connection) {
            connection.rollback(); // some pools commit when they get a connection back
          }
          return null;
        }
        default -> {
          if (inTransaction) {
            throw new SQLException("Commit or roll back before you call " + method, "25001");
          }
        }
      }
      return call.run();
    }
  }

  private final class Handler implements InvocationHandler {
    private final Object target;
    private final @Nullable Handler parent;
    private final Object proxy;

    Handler(Class<?> type, Object target, @Nullable Handler parent) {
      this.target = target;
      this.parent = parent;
      this.proxy =
          Proxy.newProxyInstance(Handler.class.getClassLoader(), new Class<?>[] {type}, this);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given)
        throws Throwable {
      Object[] arguments = given == null ? new Object[0] : given;
      String name = method.getName();
      Call call = () -> forward(method, arguments);
      return switch (name) {
        case "equals" -> self == arguments[0];
        case "unwrap" -> unwrap(self, (Class<?>) arguments[0]);
        case "isWrapperFor" -> ((Class<?>) arguments[0]).isInstance(self);
        case "commit", "rollback", "close", "setAutoCommit", "setTransactionIsolation" ->
            parent == null ? control(name, arguments, call) : call.run();
        default ->
            wrap(
                name.startsWith("execute") || ROW_CHANGES.contains(name)
                    ? execute(target, name, call)
                    : call.run());
      };
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] instanceof Array array
            && array instanceof Proxy
            && Proxy.getInvocationHandler(array) instanceof Handler handler) {
          arguments[i] = handler.target;
        }
      }
      try {
        return method.invoke(target, arguments);
      } catch (InvocationTargetException failure) {
        throw failure.getTargetException();
      }
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private @Nullable Object wrap(@Nullable Object result) {
      if (result == null) {
        return null;
      }
      if (result instanceof Blob || result instanceof Clob) {
        gaveLargeObject = true;
      }
      for (Handler known = this; known != null; known = known.parent) {
        if (result == known.target || (known.parent == null && result instanceof Connection)) {
          return known.proxy;
        }
      }
      for (Class<?> type : WRAPPED) {
        if (type.isInstance(result)) {
          return new Handler(type, result, this).proxy;
        }
      }
      return result;
    }
  }
}

package io.pekkoraft.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The connection from a singleton instance or a lock owner to the {@link FencedResourceServer}.
 * Used by one thread at a time.
 */
final class FencedResource implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 1000;

  private final @Nullable InetSocketAddress address;
  private final String name;
  private @Nullable Socket socket;
  private @Nullable BufferedReader answers;

  private FencedResource(@Nullable InetSocketAddress address, String name) {
    this.address = address;
    this.name = name;
  }

  /**
   * @param address the server's address as {@code host:port}; empty if there is no resource
   */
  static FencedResource at(String address) {
    return at(address, "instance");
  }

  /**
   * @param name the resource's name; the server tracks tokens separately for each name
   */
  static FencedResource at(String address, String name) {
    if (address.isEmpty()) {
      return new FencedResource(null, name);
    }
    int colon = address.lastIndexOf(':');
    return new FencedResource(
        new InetSocketAddress(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
        name);
  }

  boolean exists() {
    return address != null;
  }

  /**
   * Accesses the resource and waits for the result.
   *
   * @return {@code accepted}, {@code refused} if the token is stale, or {@code unknown} if the
   *     resource did not answer in time
   */
  String use(long token, String instance, String question) {
    try {
      Socket connected = connect();
      connected
          .getOutputStream()
          .write((token + " " + instance + " " + question + " " + name + "\n").getBytes(UTF_8));
      String answer = Objects.requireNonNull(answers).readLine();
      if (answer != null) {
        return answer;
      }
    } catch (IOException failed) {
      // The next access reconnects, so that it cannot read a late reply to this access.
    }
    close();
    return "unknown";
  }

  private Socket connect() throws IOException {
    Socket open = socket;
    if (open != null) {
      return open;
    }
    Socket fresh = new Socket();
    socket = fresh;
    fresh.setTcpNoDelay(true);
    fresh.setSoTimeout(TIMEOUT_MILLIS);
    fresh.connect(Objects.requireNonNull(address), TIMEOUT_MILLIS);
    answers = new BufferedReader(new InputStreamReader(fresh.getInputStream(), UTF_8));
    return fresh;
  }

  @Override
  public void close() {
    Socket open = socket;
    socket = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException ignored) {
        // The socket is discarded anyway.
      }
    }
  }
}

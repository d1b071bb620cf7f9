package io.pekkoraft.cli.admin;

import java.net.http.HttpClient;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The HTTP clients of this process. Each has a thread that waits in native code, and the JVM waits
 * 300 ms for such a thread before it exits. Thread-safe.
 */
public final class OpenClients {
  private static final Set<HttpClient> ALL = Collections.newSetFromMap(new WeakHashMap<>());

  private static boolean areKept;

  private OpenClients() {}

  /** Keeps the clients until the JVM ends, for a shutdown hook that sends requests. */
  public static synchronized void keep() {
    areKept = true;
  }

  static synchronized HttpClient add(HttpClient client) {
    ALL.add(client);
    return client;
  }

  /** Ends all clients, and the requests that are under way. Call this just before the exit. */
  public static synchronized void shutDown() {
    if (!areKept) {
      ALL.forEach(HttpClient::shutdownNow);
    }
  }
}

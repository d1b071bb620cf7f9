package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Download;
import io.pekkoraft.cli.admin.JsonFields;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.RequestFailedException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Reads and writes the keys of one map, or the plain keys under the HTTP path {@code /kv}.
 *
 * @param map the map's name, or empty for the keys under {@code /kv}
 * @param retryTimeout how long each request is retried
 */
record Keys(Store store, String map, Duration retryTimeout) {

  private String all() {
    return map.isEmpty() ? "/kv" : "/map/" + NodeClient.encoded(map);
  }

  private String one(String key) {
    return all() + "/" + NodeClient.encoded(key);
  }

  private Deadline deadline() {
    return Deadline.in(retryTimeout);
  }

  /**
   * @param query the query string including the leading {@code ?}, or empty
   */
  Entry get(String key, String query) {
    return store.call(
        deadline(),
        client -> {
          Download answer = client.send(client.request(one(key) + query));
          return new Entry(key, answer.bytes(), answer.number("Raft-Revision"));
        });
  }

  /** Returns the log index of the write. In a map, that index is the key's new revision. */
  long put(String key, byte[] value, String query) {
    return store.write(
        deadline(),
        client -> client.request(one(key) + query).PUT(BodyPublishers.ofByteArray(value)),
        Keys::index);
  }

  long delete(String key, String query) {
    return store.write(
        deadline(), client -> client.request(one(key) + query).DELETE(), Keys::index);
  }

  private static long index(Download answer) {
    return answer.number("Raft-Index");
  }

  /** Deletes all keys with a prefix, and returns how many keys were deleted. */
  long deleteAll(String prefix) {
    String target =
        all() + (prefix.isEmpty() ? "?all=true" : "?prefix=" + NodeClient.encoded(prefix));
    Deadline deadline = deadline();
    while (true) {
      try {
        return store.write(
            deadline,
            client -> client.request(target).DELETE(),
            answer -> answer.json().number("deleted"));
      } catch (RequestFailedException failed) {
        // A node rejects this request until it has applied the entry that activates deletions by
        // prefix. That takes a moment in a new group, and at a node that is catching up.
        if (!failed.is("Rejected") || failed.mayBeDone() || !deadline.pause()) {
          throw failed;
        }
      }
    }
  }

  /**
   * Passes all entries with the prefix to the consumer, in key order. The listing includes all
   * writes that were confirmed before the call.
   *
   * @return for a map, a cursor at which a watch can start in order to see every later change
   */
  String list(String prefix, Consumer<Entry> consumer) {
    if (map.isEmpty()) {
      listPlain(prefix, consumer);
      return "";
    }
    String cursor = "";
    String after = "";
    JsonFields page;
    do {
      String target =
          all() + "?prefix=" + NodeClient.encoded(prefix) + "&after=" + NodeClient.encoded(after);
      page =
          store.call(
              deadline(), client -> client.send(client.request(target)).json().require("entries"));
      cursor = cursor.isEmpty() ? page.text("cursor") : cursor;
      for (Entry entry : page.objects("entries", Entry::of)) {
        consumer.accept(entry);
        after = entry.key();
      }
    } while (page.flag("more"));
    return cursor;
  }

  private void listPlain(String prefix, Consumer<Entry> consumer) {
    AtomicReference<String> last = new AtomicReference<>("");
    store.call(
        deadline(),
        client -> {
          catchUp(client);
          String after = Objects.requireNonNull(last.get());
          client.readLocal(
              prefix,
              (key, value) -> {
                if (key.compareTo(after) > 0) {
                  last.set(key);
                  consumer.accept(new Entry(key, value, 0));
                }
              });
          return client;
        });
  }

  /**
   * Waits until the node has applied all confirmed writes, by making a linearizable read of an
   * arbitrary key.
   */
  private static void catchUp(NodeClient client) {
    try {
      client.send(client.request("/kv/-")).close();
    } catch (RequestFailedException failed) {
      if (!failed.is("NotFound")) {
        throw failed;
      }
    }
  }
}

package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** Keeps adding new products to carts in all partitions, and remembers the confirmed ones. */
final class CartsLoad implements AutoCloseable {
  private static final int CARTS = 8;

  private final CartsClient client;
  private final int node;
  private final List<Writer> writers;
  private volatile boolean isClosed;

  /** Starts to write through one node. */
  CartsLoad(CartsClient client, int node) {
    this.client = client;
    this.node = node;
    writers = IntStream.range(0, CARTS).mapToObj(Writer::new).toList();
    writers.forEach(writer -> new Thread(writer::write, writer.path).start());
  }

  /**
   * Waits until each cart confirms another write, and checks that the cart contains all its
   * confirmed products.
   */
  void requireConfirmedWrites() {
    for (Writer writer : writers) {
      int before = writer.confirmed.size();
      Waiting.await("a write to " + writer.path).until(() -> writer.confirmed.size() > before);
      List<String> expected = List.copyOf(writer.confirmed);
      String contents =
          Waiting.await(writer.path)
              .until(() -> client.get(node, writer.path), it -> it.startsWith("200"));
      assertThat(contents).as(writer.path).contains(expected);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    writers.forEach(writer -> writer.ended.join());
  }

  private final class Writer {
    final String path;
    final List<String> confirmed = new CopyOnWriteArrayList<>();
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Writer(int cart) {
      path = "/carts/" + cart + "-load";
    }

    void write() {
      for (int n = 0; !isClosed; n++) {
        if (client.put(node, path + "/item-" + n, 1).startsWith("200")) {
          confirmed.add("\"item-" + n + "\":1");
        }
        Waiting.letPass(Duration.ofMillis(500));
      }
      ended.complete(true);
    }
  }
}

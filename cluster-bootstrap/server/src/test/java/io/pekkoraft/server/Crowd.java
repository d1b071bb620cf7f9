package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A mix of concurrent HTTP clients. Some write normally, while others send oversized or deeply
 * nested bodies, stall, or open too many connections.
 */
final class Crowd {
  private static final List<Integer> SIZES = List.of(10, 10_000, 200_000, 530_000, 1 << 20);
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int HELD_SOCKETS = 100;
  private static final int MAX_EXTRA_SECONDS = 120;

  /**
   * The size of each confirmed value, by path. A path is removed before a client tries to delete
   * it.
   */
  final Map<String, Integer> confirmed = new ConcurrentSkipListMap<>();

  /** How often each status was seen; 0 stands for no answer. */
  final Map<Integer, AtomicLong> statuses = new ConcurrentSkipListMap<>();

  private final List<Integer> ports;
  private final Map<Integer, String> tokens;
  private final CountDownLatch end = new CountDownLatch(1);

  /** An HTTP response. The status is 0 if no response arrived. */
  record Reply(int status, String body) {}

  private interface Step {
    void run(Client client) throws IOException;
  }

  /**
   * @param ports the HTTP ports of local nodes; the first gets most of the requests
   * @param tokens the nodes' tokens for administrators, by port
   */
  Crowd(List<Integer> ports, Map<Integer, String> tokens) {
    this.ports = ports;
    this.tokens = tokens;
  }

  /**
   * Runs all clients for the given time, and then keeps them running until {@link #hasMetLimits} is
   * true or {@link #MAX_EXTRA_SECONDS} have passed. Completing {@code stop} ends the run early.
   */
  void run(Duration time, CompletableFuture<?> stop)
      throws InterruptedException, ExecutionException {
    List<Step> steps =
        List.of(
            client -> client.write("/kv/"),
            client -> client.write("/map/m/"),
            Client::overwrite,
            Client::writeMany,
            Client::writeSmallThings,
            Client::sendNonsense,
            Client::readSlowly,
            Client::readSlowly,
            Client::sendSlowly,
            Client::connectTooOften);
    ExecutorService threads = Executors.newFixedThreadPool(steps.size());
    try {
      List<Future<?>> clients = new ArrayList<>();
      for (Step step : steps) {
        Client client = new Client(clients.size());
        clients.add(threads.submit(() -> client.repeat(step)));
      }
      var unused = stop.thenRun(end::countDown);
      boolean isOver = end.await(time.toMillis(), TimeUnit.MILLISECONDS);
      for (int extra = 0; !isOver && extra < MAX_EXTRA_SECONDS && !hasMetLimits(); extra++) {
        isOver = end.await(1, TimeUnit.SECONDS);
      }
      end.countDown();
      for (Future<?> client : clients) {
        client.get();
      }
    } finally {
      end.countDown();
      threads.shutdown();
    }
  }

  /** Returns whether requests were refused as malformed, as too large, and for lack of room. */
  boolean hasMetLimits() {
    return statuses.keySet().containsAll(List.of(400, 413, 503));
  }

  /** Returns the value that is written to a path. */
  static String value(String path, int size) {
    return path.repeat(size / path.length() + 1).substring(0, size);
  }

  /** Sends a request with HTTP/1.0, so that the response is not chunked. */
  static Reply ask(int port, String line, String headers, String body) {
    try (Socket socket = connect(port, 1 << 20)) {
      byte[] bytes = body.getBytes(UTF_8);
      send(
          socket,
          line
              + " HTTP/1.0\r\nHost: localhost\r\n"
              + headers
              + "Content-Length: "
              + bytes.length
              + "\r\n\r\n");
      socket.getOutputStream().write(bytes);
      String[] answer =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return answer.length < 2
          ? new Reply(0, "")
          : new Reply(Integer.parseInt(answer[0], 9, 12, 10), answer[1]);
    } catch (IOException noAnswer) {
      return new Reply(0, noAnswer.toString());
    }
  }

  /**
   * Opens a connection and keeps it open. Depending on {@code number}, the client starts a watch,
   * sends nothing, is idle after one request, or never finishes its headers.
   */
  static void occupy(int port, int number, Collection<Socket> held) throws IOException {
    Socket socket = connect(port, 4096);
    held.add(socket);
    try {
      send(
          socket,
          switch (number % 5) {
            case 0 -> "";
            case 1 -> "GET /alive HTTP/1.1\r\nHost: localhost\r\n\r\n";
            case 2 -> "GET /kv/first HTTP/1.1\r\nHost: local";
            default -> "GET /watch/m HTTP/1.1\r\nHost: localhost\r\n\r\n" + "x".repeat(20_000);
          });
    } catch (IOException closedAtOnce) {
      held.remove(socket);
      socket.close();
    }
  }

  private static Socket connect(int port, int receiveBytes) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setReceiveBufferSize(receiveBytes);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      return socket;
    } catch (IOException failed) {
      socket.close();
      throw failed;
    }
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private final class Client {
    private final SplittableRandom random;
    private final Deque<Socket> held = new ArrayDeque<>();
    private final Deque<String> written = new ArrayDeque<>();
    private int round;

    Client(long seed) {
      this.random = new SplittableRandom(seed);
    }

    void repeat(Step step) {
      while (pause(20)) {
        round++;
        try {
          step.run(this);
        } catch (IOException dropped) {
          count(0);
        }
      }
      closeAllBut(0);
    }

    /** Fills the store, and deletes just enough for it to stay nearly full. */
    void write(String under) {
      String path = under + "kept/" + round;
      int size = any(SIZES);
      Reply reply = ask("PUT " + path, "", value(path, size));
      if (reply.status() == 204) {
        confirmed.put(path, size);
        written.add(path);
      } else if (reply.status() == 503 && written.size() > 10 && random.nextInt(4) == 0) {
        String oldest = written.remove();
        confirmed.remove(oldest);
        ask("DELETE " + oldest, "", "");
      }
    }

    /** Keeps the log, the snapshots and the history of the watches busy. */
    void overwrite() {
      ask(
          "PUT " + any(List.of("/kv/", "/map/m/")) + "big/" + random.nextInt(4),
          "",
          "\1".repeat(1_000_000));
    }

    void writeMany() {
      int lines = any(List.of(100, 10_000, 50_000, 280_000));
      StringBuilder body = new StringBuilder();
      for (int i = 0; i < lines; i++) {
        body.append("{\"key\":\"t").append(i).append("\",\"value\":\"\"}\n");
      }
      ask("POST /kv", "", body.toString());
      ask("DELETE /kv?prefix=t", "", "");
      pause(1000);
    }

    void writeSmallThings() {
      String name = "n".repeat(1000) + round;
      ask(
          "POST /locks/" + name + "?ttl=1m&owner=" + name,
          "Idempotency-Key: " + round + "\r\n",
          "");
    }

    void sendNonsense() {
      // Short bodies first: on a busy machine, a long body may be cut off before it is answered.
      ask("DELETE /kv/none", "", "x".repeat(2000));
      ask("POST /kv", "", "[".repeat(2000));
      String body =
          switch (round % 5) {
            case 2 -> "[".repeat(2000);
            case 1 -> "x".repeat(20 << 20);
            case 0 -> "{\"put\":[" + "{},".repeat(2_700_000) + "{}]}";
            case 3 -> "{\"key\":\"" + "x".repeat(8_000_000) + "\"}";
            default -> "{\"a\":".repeat(100_000);
          };
      ask("POST " + any(List.of("/kv", "/map/m")), "", body);
      pause(300);
    }

    void readSlowly() throws IOException {
      String path =
          any(
              List.of(
                  "/map/m",
                  "/watch/m",
                  "/watch/m?after=0",
                  "/kv-local",
                  "/kv/big/0",
                  "/map/m/big/0",
                  "/kv-local/big/1",
                  "/backup"));
      Socket socket = hold();
      String headers = "Host: localhost\r\nAuthorization: Bearer " + tokens.get(socket.getPort());
      // Pipelines several requests, so that the responses overflow the socket buffers.
      send(socket, ("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n").repeat(8));
      closeAllBut(HELD_SOCKETS / 2);
      pause(200);
    }

    void sendSlowly() throws IOException {
      String unfinished =
          switch (random.nextInt(3)) {
            case 0 -> ("X: " + "x".repeat(8000) + "\r\n").repeat(60);
            case 1 -> "Transfer-Encoding: chunked\r\n\r\nfffff\r\n" + "x".repeat(1_000_000);
            default -> "Content-Length: 1000000\r\n\r\n" + "x".repeat(900_000);
          };
      closeAllBut(HELD_SOCKETS);
      send(hold(), "PUT /kv/slow HTTP/1.1\r\nHost: localhost\r\n" + unfinished);
      pause(100);
    }

    void connectTooOften() throws IOException {
      if (!pause(15_000)) {
        return;
      }
      try {
        for (int i = 0; i < 1500 && end.getCount() > 0; i++) {
          occupy(ports.get(0), i, held);
        }
        pause(3000);
      } finally {
        closeAllBut(0);
      }
    }

    private Reply ask(String line, String headers, String body) {
      Reply reply = Crowd.ask(port(), line, headers, body);
      count(reply.status());
      return reply;
    }

    private void count(int status) {
      statuses.computeIfAbsent(status, first -> new AtomicLong()).incrementAndGet();
    }

    private int port() {
      return random.nextBoolean() ? ports.get(0) : any(ports);
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    private Socket hold() throws IOException {
      Socket socket = connect(port(), 4096);
      held.add(socket);
      // Waits until the connection is accepted, so that these clients do not fill the backlog.
      send(socket, "GET /alive HTTP/1.1\r\nHost: localhost\r\n\r\n");
      if (socket.getInputStream().read() < 0) {
        throw new IOException("closed at once");
      }
      return socket;
    }

    private void closeAllBut(int newest) {
      while (held.size() > newest) {
        try {
          held.remove().close();
        } catch (IOException failed) {
          throw new UncheckedIOException(failed);
        }
      }
    }

    /** Sleeps for the given time, and returns false if the run has ended. */
    private boolean pause(long millis) {
      try {
        return !end.await(millis, TimeUnit.MILLISECONDS);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }
}

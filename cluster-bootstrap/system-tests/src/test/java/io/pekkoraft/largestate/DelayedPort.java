package io.pekkoraft.largestate;

import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A loopback TCP proxy that delays all bytes in both directions. It runs in its own process and
 * retains little memory, because a garbage collection would pause all links.
 */
final class DelayedPort {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private static final int BUFFER = 128 * 1024;

  /** A chunk of delayed bytes. A length of 0 marks the end of the connection. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Packet(byte[] bytes, int length, long dueNanos) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final ServerSocket server;

  private final Deque<byte[]> spare = new ConcurrentLinkedDeque<>();

  private final int target;
  private final long delayNanos;

  private DelayedPort(int port, int target, Duration roundTrip) throws IOException {
    this.server = new ServerSocket(port, 50, LOOPBACK);
    this.target = target;
    this.delayNanos = roundTrip.toNanos() / 2;
  }

  /**
   * Runs until standard input is closed.
   *
   * @param arguments one {@code PORT:TARGET} for each link
   */
  public static void main(String[] arguments) throws IOException {
    for (String link : arguments) {
      String[] ports = link.split(":", -1);
      DelayedPort delayed =
          new DelayedPort(
              Integer.parseInt(ports[0]), Integer.parseInt(ports[1]), LargeGroup.ROUND_TRIP);
      startThread(delayed::accept);
    }
    System.in.transferTo(OutputStream.nullOutputStream());
  }

  private void accept() throws IOException {
    while (true) {
      Socket caller = server.accept();
      try {
        Socket called = new Socket(LOOPBACK, target);
        carry(caller, called);
        carry(called, caller);
      } catch (IOException nobodyThere) {
        caller.close();
      }
    }
  }

  private void carry(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Packet> underWay = new LinkedBlockingQueue<>();
    startThread(() -> read(from, underWay));
    startThread(() -> {
      try (from;
          to) {
        write(underWay, to);
      }
    });
  }

  private void read(Socket from, BlockingQueue<Packet> underWay) throws IOException {
    try {
      byte[] bytes = buffer();
      for (int count; (count = from.getInputStream().read(bytes)) > 0; bytes = buffer()) {
        underWay.add(new Packet(bytes, count, System.nanoTime() + delayNanos));
      }
    } finally {
      underWay.add(new Packet(new byte[0], 0, 0));
    }
  }

  private byte[] buffer() {
    byte[] used = spare.pollFirst();
    return used == null ? new byte[BUFFER] : used;
  }

  private void write(BlockingQueue<Packet> underWay, Socket to)
      throws IOException, InterruptedException {
    for (Packet next = underWay.take(); next.length() > 0; next = underWay.take()) {
      Waiting.letPassUntil(next.dueNanos());
      to.getOutputStream().write(next.bytes(), 0, next.length());
      spare.addFirst(next.bytes());
    }
  }

  private static void startThread(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException closed) {
                // Nothing to do: the members notice by themselves that the connection has ended.
              }
            },
            "delayed port");
    thread.setDaemon(true);
    thread.start();
  }
}

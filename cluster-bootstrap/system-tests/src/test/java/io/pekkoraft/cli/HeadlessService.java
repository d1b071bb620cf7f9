package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Imitates a Kubernetes headless Service: a DNS server on loopback that resolves one name to the
 * IPv4 addresses of the running pods.
 */
final class HeadlessService implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final short TYPE_A = 1;
  private static final short CLASS_INTERNET = 1;
  private static final short RESPONSE = (short) 0x8180;
  private static final short NAME_OF_THE_QUESTION = (short) (0xc000 | HEADER_BYTES);
  private static final int TIME_TO_LIVE_SECONDS = 5;

  private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
  private final String name;
  private final Collection<String> addresses;

  /**
   * @param addresses the pods' addresses, which the server's thread reads for each query
   */
  HeadlessService(String name, Collection<String> addresses) throws IOException {
    this.name = name;
    this.addresses = addresses;
    new Thread(this::serve, "headless-service").start();
  }

  /** Returns the JVM options that make Pekko's resolver ask only this server. */
  List<String> javaOptions() {
    String resolver = "-Dpekko.io.dns.async-dns.";
    return List.of(
        resolver + "nameservers=127.0.0.1:" + socket.getLocalPort(),
        resolver + "search-domains=cluster.local");
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        ByteBuffer message = ByteBuffer.wrap(packet.getData());
        turnIntoAnswer(message);
        packet.setLength(message.position());
        socket.send(packet);
      }
    } catch (IOException failure) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  private void turnIntoAnswer(ByteBuffer message) throws IOException {
    message.position(HEADER_BYTES);
    List<String> labels = new ArrayList<>();
    for (int length = message.get(); length > 0; length = message.get()) {
      byte[] label = new byte[length];
      message.get(label);
      labels.add(new String(label, US_ASCII));
    }
    boolean isKnown = message.getShort() == TYPE_A && String.join(".", labels).equals(name);
    List<String> found = isKnown ? List.copyOf(addresses) : List.of();
    message.putShort(CLASS_INTERNET).putShort(2, RESPONSE).putShort(6, (short) found.size());
    for (String address : found) {
      message.putShort(NAME_OF_THE_QUESTION).putShort(TYPE_A).putShort(CLASS_INTERNET);
      message.putInt(TIME_TO_LIVE_SECONDS).putShort((short) 4);
      message.put(InetAddress.getAllByName(address)[0].getAddress());
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}

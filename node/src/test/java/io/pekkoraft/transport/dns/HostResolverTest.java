package io.pekkoraft.transport.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import io.pekkoraft.transport.Connection;
import io.pekkoraft.transport.Sockets;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostResolverTest {
  private static final Connection.Listener NOBODY =
      new Connection.Listener() {
        @Override
        public void opened() {}

        @Override
        public void arriving() {}

        @Override
        public void received(ByteBuffer frame) {}

        @Override
        public void closed(String reason) {}
      };

  @TempDir Path temp;
  private Path hosts = Path.of("");

  @BeforeEach
  void write() throws IOException {
    hosts = Files.writeString(temp.resolve("hosts"), "127.0.0.7 listed\n");
    Files.writeString(temp.resolve("resolv.conf"), "search pods.example shop.example\n");
  }

  /** A minimal DNS server whose records the test can change. */
  private static final class NameServer implements AutoCloseable {
    final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final DatagramSocket socket;

    NameServer() throws IOException {
      socket = new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Thread thread = new Thread(this::serve, "names");
      thread.setDaemon(true);
      thread.start();
    }

    private void serve() {
      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      try {
        while (true) {
          packet.setLength(512);
          socket.receive(packet);
          byte[] answer = answer(packet.getData());
          socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
        }
      } catch (IOException closed) {
        // The test has ended and closed the socket.
      }
    }

    /** Builds a response that repeats the question and has at most one record (RFC 1035, 4.1). */
    private byte[] answer(byte[] asked) throws IOException {
      ByteBuffer query = ByteBuffer.wrap(asked);
      short id = query.getShort();
      query.position(12);
      StringBuilder name = new StringBuilder();
      for (int length = query.get(); length > 0; length = query.get()) {
        byte[] label = new byte[length];
        query.get(label);
        name.append(name.isEmpty() ? "" : ".").append(new String(label, StandardCharsets.UTF_8));
      }
      boolean isA = query.getShort() == 1;
      int end = query.position() + 2;
      String address = addresses.get(name.toString());
      boolean found = address != null && isA;
      ByteBuffer answer = ByteBuffer.allocate(512);
      answer.putShort(id).putShort((short) (address == null ? 0x8183 : 0x8180));
      answer.putShort((short) 1).putShort((short) (found ? 1 : 0)).putInt(0);
      answer.put(asked, 12, end - 12);
      if (address != null && isA) {
        answer.putShort((short) 0xC00C).putShort((short) 1).putShort((short) 1).putInt(3600);
        answer.putShort((short) 4).put(InetAddress.getByName(address).getAddress());
      }
      byte[] bytes = new byte[answer.position()];
      answer.flip().get(bytes);
      return bytes;
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  private HostResolver names(NameServer server) {
    return new HostResolver(
        hosts.toFile(),
        temp.resolve("resolv.conf"),
        "dns://127.0.0.1:" + server.socket.getLocalPort(),
        20_000);
  }

  @Test
  void a_changed_address_is_resolved_immediately() throws IOException {
    try (NameServer server = new NameServer()) {
      HostResolver names = names(server);
      server.addresses.put("b.shop.example", "127.0.0.2");
      assertThat(names.lookUp("b.shop.example").getHostAddress()).isEqualTo("127.0.0.2");
      assertThat(names.lookUp("b").getHostAddress()).isEqualTo("127.0.0.2");
      server.addresses.put("b.shop.example", "127.0.0.3");
      assertThat(names.lookUp("B.shop.example").getHostAddress()).isEqualTo("127.0.0.3");
      assertThat(names.lookUp("b").getHostAddress()).isEqualTo("127.0.0.3");

      assertThat(names.lookUp("listed").getHostAddress()).isEqualTo("127.0.0.7");
      Files.writeString(hosts, "127.0.0.8 listed\n");
      assertThat(names.lookUp("listed").getHostAddress()).isEqualTo("127.0.0.8");
    }
  }

  @Test
  void a_name_with_fewer_dots_than_ndots_is_tried_with_the_search_domains_first()
      throws IOException {
    try (NameServer server = new NameServer()) {
      server.addresses.put("shop-0.shop", "127.0.0.2");
      server.addresses.put("shop-0.shop.pods.example", "127.0.0.3");
      assertThat(names(server).lookUp("shop-0.shop").getHostAddress()).isEqualTo("127.0.0.2");

      Files.writeString(temp.resolve("resolv.conf"), "search pods.example\noptions ndots:5\n");
      assertThat(names(server).lookUp("shop-0.shop").getHostAddress()).isEqualTo("127.0.0.3");
      assertThat(names(server).lookUp("shop-0.shop.").getHostAddress()).isEqualTo("127.0.0.2");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          search x y                                 | a   | a.x a.y a
          search x y                                 | a.b | a.b a.b.x a.b.y
          search x,options timeout:1 ndots:2 rotate  | a.b | a.b.x a.b
          search x,options ndots:0                   | a   | a a.x
          search x,options ndots:many                | a.b | a.b a.b.x
          search x,domain y                          | a   | a.y a
          search . x ;y,# options ndots:5            | a   | a a.x
          nameserver 127.0.0.1                       | a   | a
          """)
  void names_are_tried_in_the_same_order_as_by_the_system_resolver(
      String lines, String name, String order) throws IOException {
    Path file = Files.writeString(temp.resolve("resolv.conf"), lines.replace(',', '\n'));
    assertThat(SearchDomains.read(file, Map.of()).candidates(name))
        .containsExactly(order.split(" "));
  }

  @Test
  void environment_variables_override_resolv_conf() {
    Map<String, String> environment = Map.of("LOCALDOMAIN", "x y", "RES_OPTIONS", "ndots:99");
    assertThat(SearchDomains.read(temp.resolve("resolv.conf"), environment))
        .isEqualTo(new SearchDomains(List.of("x", "y"), 15));
  }

  static boolean hasManyLoopbackAddresses() {
    try (ServerSocket socket = listen("127.0.0.2", 0)) {
      return socket.isBound();
    } catch (IOException ofAnotherSystem) {
      return false;
    }
  }

  private static ServerSocket listen(String address, int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(address));
    socket.setSoTimeout(60_000);
    return socket;
  }

  @Test
  @EnabledIf("hasManyLoopbackAddresses")
  void each_connection_uses_the_current_address_of_the_host() throws IOException {
    EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (NameServer server = new NameServer();
        ServerSocket before = listen("127.0.0.2", 0);
        ServerSocket after = listen("127.0.0.3", before.getLocalPort())) {
      Sockets sockets =
          new Sockets(group.next(), Runnable::run, names(server), null, 60_000_000_000L);
      for (ServerSocket home : List.of(before, after)) {
        server.addresses.put("b.shop.example", home.getInetAddress().getHostAddress());
        Connection connection = sockets.connect("b.shop.example", home.getLocalPort(), NOBODY);
        home.accept().close(); // times out if the old address was used
        sockets.execute(connection::close);
      }
    } finally {
      Future<?> unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  void ip_literals_need_no_lookup_and_unknown_names_fall_back_to_the_jvm() throws IOException {
    try (NameServer server = new NameServer()) {
      assertThat(names(server).lookUp("127.0.0.9").getHostAddress()).isEqualTo("127.0.0.9");
      assertThat(names(server).lookUp("[::1]").getAddress()).hasSize(16);
      assertThat(names(server).lookUp("localhost").isLoopbackAddress()).isTrue();
    }
  }
}

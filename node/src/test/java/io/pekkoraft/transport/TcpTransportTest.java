package io.pekkoraft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.transport.Frames.Hello;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests how connections are established and how broken ones are replaced. The transport reports a
 * peer as <em>refusing</em> if the peer has closed its connection and its host refuses new ones,
 * which is evidence of a crash.
 */
class TcpTransportTest {
  private static final long PATIENCE = VirtualProcess.PATIENCE;
  private static final long ROUND_TRIP = 10_000_000;

  private final VirtualNetwork network = new VirtualNetwork(1);
  private VirtualProcess a = new VirtualProcess(network, "a");
  private VirtualProcess b = new VirtualProcess(network, "b");

  private void connect() {
    a.say("b", "first");
    network.elapse(ROUND_TRIP);
    a.say("b", "second");
    network.elapse(ROUND_TRIP);
    assertThat(a.isOpen("b")).isTrue();
    assertThat(b.isOpen("a")).isTrue();
  }

  private void talk(long nanos) {
    for (long talked = 0; talked < nanos; talked += PATIENCE / 10) {
      a.say("b", "ping");
      b.say("a", "pong");
      network.elapse(PATIENCE / 10);
    }
  }

  /** Resends a message until it arrives, and returns the elapsed nanoseconds. */
  private long nanosToReach(VirtualProcess from, VirtualProcess to) {
    long began = network.nowNanos();
    to.heard.clear();
    while (to.heard.isEmpty() && network.nowNanos() - began < 20 * PATIENCE) {
      from.say(to.name, "hello");
      network.elapse(PATIENCE / 20);
    }
    return network.nowNanos() - began;
  }

  @Test
  void a_crashed_process_is_reported_as_refusing_until_it_restarts() {
    String address = VirtualProcess.address("b");
    a.kept.add("b");
    connect();
    long first = a.transport().bootId(address);
    b.end(false);
    network.elapse(PATIENCE);
    assertThat(a.transport().refuses(address)).isTrue();

    network.cut("a", "b"); // as if the address of process b had vanished
    network.elapse(10 * PATIENCE);
    assertThat(a.transport().refuses(address)).isTrue();
    assertThat(a.transport().bootId(address)).isZero();

    network.heal();
    new VirtualProcess(network, "b").say("a", "back");
    network.elapse(4 * PATIENCE);
    assertThat(a.transport().refuses(address)).isFalse();
    assertThat(a.transport().bootId(address)).isNotIn(0L, first);
  }

  @Test
  void a_frozen_process_is_reported_as_refusing_only_after_it_is_killed() {
    a.kept.add("b");
    connect();
    b.pause();
    network.elapse(20 * PATIENCE + PATIENCE / 2);
    assertThat(a.transport().refuses(VirtualProcess.address("b"))).isFalse();
    b.end(false);
    network.elapse(2 * PATIENCE);
    assertThat(a.transport().refuses(VirtualProcess.address("b"))).isTrue();
  }

  @Test
  void a_peer_is_not_reported_as_refusing_unless_it_closed_the_previous_connection() {
    a.kept.add("b");
    connect();
    network.cut("a", "b");
    network.cut("b", "a");
    network.elapse(10 * PATIENCE);
    b.end(true);
    network.heal();
    network.elapse(10 * PATIENCE);
    assertThat(a.obstacles).anyMatch(reason -> reason.endsWith("refused"));
    assertThat(a.transport().refuses(VirtualProcess.address("b"))).isFalse();
  }

  @Test
  void one_connection_serves_both_directions_no_matter_which_side_opened_it() {
    connect();
    assertThat(a.say("b", "to b")).isTrue();
    assertThat(b.say("a", "to a")).isTrue();
    network.elapse(ROUND_TRIP);

    assertThat(b.heard).containsExactly("a: to b");
    assertThat(a.heard).containsExactly("b: to a");
    assertThat(network.connections("a", "b")).isEqualTo(1);
  }

  @Test
  void each_kind_of_traffic_has_a_connection() {
    connect();
    a.say("b", "entries", Traffic.BULK);
    network.elapse(ROUND_TRIP);
    assertThat(network.connections("a", "b")).isEqualTo(2);
  }

  @Test
  void bulk_messages_use_the_urgent_connection_until_their_own_is_open() {
    connect();
    assertThat(a.say("b", "a forwarded command", Traffic.BULK)).isTrue();
    network.elapse(ROUND_TRIP);
    assertThat(b.heard).contains("a: a forwarded command");
  }

  @Test
  void simultaneous_connects_settle_on_one_connection_without_losing_messages() {
    a.say("b", "where are you?");
    b.say("a", "where are you?");
    network.elapse(ROUND_TRIP);
    a.say("b", "now we know");
    b.say("a", "now we know");
    network.elapse(ROUND_TRIP);
    assertThat(network.connections("a", "b")).isEqualTo(2);

    talk(20 * PATIENCE);
    assertThat(network.connections("a", "b")).isEqualTo(1);
    assertThat(a.heard).hasSize(200);
    assertThat(b.heard).hasSize(200);
  }

  @Test
  void a_silent_connection_is_replaced() {
    connect();
    network.silence("a", "b");
    network.silence("b", "a");
    assertThat(nanosToReach(a, b)).isLessThan(PATIENCE * 3 / 2);
    talk(20 * PATIENCE);
    assertThat(network.connections("a", "b")).isEqualTo(1);
    assertThat(network.connections("b", "a")).isEqualTo(1);
  }

  @Test
  void a_connection_that_is_broken_in_only_one_direction_is_replaced() {
    connect();
    network.silence("a", "b");
    talk(PATIENCE * 3 / 2);
    b.heard.clear();
    talk(PATIENCE);
    assertThat(b.heard).hasSize(10);
    assertThat(a.heard).hasSize(25);
  }

  @Test
  void a_broken_idle_connection_is_replaced_before_it_is_needed() {
    connect();
    network.elapse(20 * PATIENCE);
    assertThat(network.connections("a", "b")).isEqualTo(1);

    network.silence("a", "b");
    network.silence("b", "a");
    network.elapse(4 * PATIENCE);
    assertThat(nanosToReach(a, b)).isLessThan(PATIENCE / 10);
  }

  @Test
  void connections_to_a_vanished_host_are_closed() {
    connect();
    b.end(true);
    network.elapse(5 * PATIENCE);
    assertThat(a.isOpen("b")).isFalse();
    network.elapse(8 * PATIENCE); // the connection stays open this long, for a late answer
    assertThat(network.connections()).isZero();
  }

  @Test
  void a_closed_connection_is_reported_when_the_peer_exits_but_not_when_it_was_only_a_duplicate() {
    b.say("a", "crosses");
    connect();
    talk(10 * PATIENCE);
    assertThat(a.closed).isZero(); // although the duplicate connection was closed
    b.end(false);
    network.elapse(ROUND_TRIP);
    assertThat(a.closed).isEqualTo(1);
  }

  @Test
  void messages_fall_back_to_artery_when_no_connection_can_be_opened() {
    connect();
    network.cut("a", "b");
    talk(3 * PATIENCE);
    assertThat(a.isOpen("b")).isFalse();
    assertThat(a.say("b", "not by the transport")).isFalse();
  }

  @Test
  void a_restarted_process_is_reached_at_its_new_port() {
    connect();
    for (boolean silently : List.of(true, false)) {
      b.end(silently);
      b = new VirtualProcess(network, "b");
      assertThat(nanosToReach(a, b)).isLessThan(2 * PATIENCE);
      assertThat(nanosToReach(b, a)).isLessThan(2 * PATIENCE);
      talk(20 * PATIENCE);
      assertThat(network.connections("a", "b")).isEqualTo(1);
    }
  }

  @Test
  void a_briefly_paused_process_keeps_its_connections() {
    connect();
    talk(PATIENCE);
    a.say("b", "the last");
    a.pause();
    network.elapse(PATIENCE / 2); // shorter than b's timeout
    a.resume();
    a.say("b", "the next");
    network.elapse(3 * PATIENCE);
    assertThat(network.connections("a", "b")).isEqualTo(1);
  }

  @Test
  void a_process_reconnects_after_a_long_pause_even_without_traffic() {
    connect();
    talk(PATIENCE);
    a.pause();
    network.elapse(20 * PATIENCE);
    assertThat(b.isOpen("a")).isFalse();
    a.resume();
    network.elapse(2 * PATIENCE);
    assertThat(a.isOpen("b")).isTrue();
    assertThat(b.isOpen("a")).isTrue();
  }

  @Test
  void watched_processes_reconnect_after_a_partition_even_without_traffic() {
    a.kept.add("b");
    connect();
    network.cut("a", "b");
    network.cut("b", "a");
    network.elapse(100 * PATIENCE);
    assertThat(a.isOpen("b")).isFalse();
    assertThat(b.isOpen("a")).isFalse();
    network.heal();
    network.elapse(2 * PATIENCE);
    assertThat(b.say("a", "a vote")).isTrue();
    assertThat(b.say("a", "a forwarded command", Traffic.BULK)).isTrue();
  }

  @Test
  void a_local_pause_does_not_make_peers_time_out() {
    // Both processes pause, as if the machine that runs them were suspended.
    connect();
    talk(PATIENCE);
    a.say("b", "the last");
    a.pause();
    b.pause();
    network.elapse(100 * PATIENCE);
    a.resume();
    a.say("b", "the next");
    b.resume();
    int before = a.connects + b.connects;
    talk(10 * PATIENCE);
    assertThat(a.connects + b.connects).isEqualTo(before);

    // Later silence is still detected within the usual time.
    network.silence("a", "b");
    network.silence("b", "a");
    assertThat(nanosToReach(a, b)).isLessThan(PATIENCE * 3 / 2);
  }

  @Test
  void a_connection_is_used_again_if_the_network_has_only_become_slow() {
    connect();
    network.congest(3 * PATIENCE);
    talk(5 * PATIENCE / 2);
    assertThat(a.isOpen("b")).isFalse();

    talk(10 * PATIENCE);
    b.heard.clear();
    talk(20 * PATIENCE);
    assertThat(b.heard).hasSizeBetween(199, 201);
    assertThat(a.closed + b.closed).isZero();
  }

  @Test
  void a_failed_attempt_to_reconnect_is_not_reported_if_the_old_connection_recovers() {
    connect();
    network.congest(3 * PATIENCE / 2);
    talk(10 * PATIENCE);
    assertThat(a.connects).isGreaterThan(1);
    assertThat(a.obstacles).isEmpty();
  }

  @Test
  void a_process_killed_after_its_connection_timed_out_is_reported_as_refusing() {
    a.kept.add("b");
    connect();
    b.pause();
    network.elapse(4 * PATIENCE);
    assertThat(a.isOpen("b")).isFalse();
    b.end(false);
    network.elapse(2 * PATIENCE);
    assertThat(a.transport().refuses(VirtualProcess.address("b"))).isTrue();
  }

  @Test
  void a_slow_transfer_that_makes_progress_does_not_time_out() {
    connect();
    a.say("b", "first", Traffic.BULK);
    network.elapse(ROUND_TRIP);
    int before = a.connects;
    network.slowDown(1_000_000, 100_000);
    a.say("b", "x".repeat(500_000), Traffic.BULK); // takes 5 seconds, ten times the timeout
    a.say("b", "x".repeat(300_000), Traffic.BULK);
    network.elapse(20 * PATIENCE);
    assertThat(b.heard).containsExactly("a: first", "a: 500000 characters", "a: 300000 characters");
    assertThat(a.connects).isEqualTo(before);
  }

  @Test
  void messages_are_dropped_when_the_send_queue_is_full() {
    connect();
    network.slowDown(1_000_000, 1_000_000);
    for (int i = 0; i < 20; i++) {
      assertThat(a.say("b", "x".repeat(200_000))).isTrue();
    }
    network.elapse(10 * PATIENCE);
    assertThat(b.heard).hasSize(6);
    assertThat(a.dropped).hasSize(14).containsOnly(Transport.Drop.TOO_MUCH_WAITS);
    a.say("b", "goes on");
    network.elapse(ROUND_TRIP);
    assertThat(b.heard).hasSize(7);
  }

  @Test
  void a_message_above_the_frame_limit_falls_back_to_artery() {
    connect();
    assertThat(a.say("b", "x".repeat(Frames.MAX_BYTES))).isFalse();
    assertThat(a.say("b", "x".repeat(Frames.MAX_BYTES - 1))).isTrue();
  }

  // --- incoming handshakes

  /**
   * Connects with the given handshake bytes, and records the replies and the end of the connection.
   */
  private static final class RawClient implements Connection.Listener {
    private final byte[] greeting;
    private final List<String> answers = new ArrayList<>();
    private Connection connection;

    RawClient(VirtualProcess from, VirtualProcess to, byte[] greeting) {
      this.greeting = greeting;
      connection = from.connect(to.place.host(), to.place.port(), this);
    }

    @Override
    public void opened() {
      if (greeting.length > 0) {
        connection.send(greeting);
      }
    }

    @Override
    public void arriving() {}

    @Override
    public void received(ByteBuffer frame) {
      byte type = frame.get(frame.position());
      answers.add(type == Frames.WELCOME ? "welcome" : Frames.readRefusal(frame));
    }

    @Override
    public void closed(String reason) {
      answers.add("closed");
    }
  }

  private byte[] hello(int version, String to, Secret secret) {
    return Frames.write(
        new Hello(
            version,
            VirtualProcess.address("a"),
            1,
            VirtualProcess.address(to),
            Traffic.URGENT,
            secret,
            a.place));
  }

  private List<String> answers(byte[] greeting) {
    RawClient stranger = new RawClient(a, b, greeting);
    network.elapse(ROUND_TRIP);
    return stranger.answers;
  }

  @Test
  void a_handshake_needs_the_right_address_the_secret_and_a_supported_version() {
    Secret right = b.place.secret();
    assertThat(answers(hello(2, "b", right))).containsExactly("welcome");
    assertThat(answers(hello(7, "b", right))).containsExactly("welcome");
    assertThat(answers(hello(2, "b", a.place.secret())))
        .containsExactly("not by the secret of this process", "closed");
    assertThat(answers(hello(2, "c", right)))
        .containsExactly("this is pekko://shop@b:2551, not pekko://shop@c:2551", "closed");
    assertThat(answers(hello(1, "b", right)))
        .containsExactly("versions 2 to 2 are spoken here, not 1", "closed");
  }

  @Test
  void a_malformed_or_missing_handshake_closes_the_connection() {
    byte[] damaged = hello(2, "b", b.place.secret());
    damaged[20]++;
    assertThat(answers(damaged)).containsExactly("closed");
    assertThat(answers("GET / HTTP/1.1".getBytes(UTF_8))).containsExactly("closed");
    assertThat(answers("Mmessage".getBytes(UTF_8))).containsExactly("closed");
    assertThat(b.heard).isEmpty();

    RawClient silent = new RawClient(a, b, new byte[0]);
    network.elapse(20 * PATIENCE);
    assertThat(silent.answers).containsExactly("closed");
    assertThat(network.connections()).isZero();
  }

  @Test
  void a_malformed_message_is_dropped_and_the_connection_stays() {
    RawClient speaks = new RawClient(a, b, hello(2, "b", b.place.secret()));
    network.elapse(ROUND_TRIP);
    speaks.connection.send("?what".getBytes(UTF_8));
    speaks.connection.send("Mgood".getBytes(UTF_8));
    network.elapse(ROUND_TRIP);
    assertThat(b.heard).containsExactly("a: good");
  }

  @Test
  void a_batch_is_delivered_up_to_its_first_malformed_part() {
    RawClient speaks = new RawClient(a, b, hello(2, "b", b.place.secret()));
    network.elapse(ROUND_TRIP);
    for (String rest : List.of("\0\0", "\0\0\0\0", "\0\0\0\7Mcut", "\0\0\0\7B\0\0\0\2Mn", "")) {
      b.heard.clear();
      speaks.connection.send(("B\0\0\0\4Mone\0\0\0\4Mtwo" + rest).getBytes(UTF_8));
      network.elapse(ROUND_TRIP / 2);
      assertThat(b.heard).containsExactly("a: one", "a: two");
    }
  }

  // --- outgoing handshakes

  @Test
  void an_unanswered_handshake_times_out_and_the_peer_is_asked_again_for_its_listen_address() {
    connect();
    b.end(false);
    b = new VirtualProcess(network, "b");
    b.pause(); // its host still accepts connections
    network.elapse(ROUND_TRIP);
    a.asked.clear();
    for (int i = 0; i < 50; i++) {
      assertThat(a.say("b", "are you there?")).isFalse();
      network.elapse(PATIENCE / 10);
    }
    assertThat(a.asked).isNotEmpty();
    assertThat(network.connections("a", "b")).isLessThanOrEqualTo(1);
  }

  /** Simulates a future release that no longer supports this protocol version. */
  private record NewerAcceptor(Connection connection) implements Connection.Listener {
    @Override
    public void opened() {}

    @Override
    public void arriving() {}

    @Override
    public void received(ByteBuffer frame) {
      connection.send(Frames.refusal("versions 3 to 3 are spoken here, not 2"));
      connection.close();
    }

    @Override
    public void closed(String reason) {}
  }

  @Test
  void a_version_mismatch_is_reported_with_the_versions_of_the_peer() {
    b.acceptor = NewerAcceptor::new;
    for (int i = 0; i < 20; i++) {
      assertThat(a.say("b", "hello")).isFalse();
      network.elapse(PATIENCE / 10);
    }
    String reason = "refused: versions 3 to 3 are spoken here, not 2";
    assertThat(a.obstacles).isNotEmpty().allMatch(told -> told.endsWith(reason));
  }

  @Test
  void disconnected_clients_are_evicted_when_too_many_processes_are_known() {
    connect();
    for (int i = 0; i < VirtualProcess.MOST_KNOWN + 10; i++) {
      VirtualProcess client = new VirtualProcess(network, "client" + i);
      client.say("b", "where are you?");
      network.elapse(ROUND_TRIP);
      client.say("b", "hello");
      network.elapse(ROUND_TRIP);
      client.say("b", "goodbye");
      network.elapse(ROUND_TRIP);
      client.end(false);
      a.say("b", "ping");
    }
    assertThat(b.heard).contains("client0: goodbye", "client29: goodbye");
    assertThat(b.forgotten).hasSize(11).contains("client0", "client10").doesNotContain("a");
    assertThat(b.isOpen("a")).isTrue();
  }

  @Test
  void a_closed_transport_neither_opens_nor_accepts_connections() {
    connect();
    b.run(b.transport()::close);
    network.elapse(ROUND_TRIP);
    assertThat(network.connections()).isZero();
    talk(3 * PATIENCE);
    assertThat(a.isOpen("b")).isFalse();
    assertThat(b.isOpen("a")).isFalse();
    assertThat(network.connections()).isZero();
  }
}

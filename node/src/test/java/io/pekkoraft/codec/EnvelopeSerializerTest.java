package io.pekkoraft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SharedRun;
import io.pekkoraft.layout.UnsupportedVersionException;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.Resignation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EnvelopeSerializerTest {
  static final String MANIFEST = "R";
  static final Header HEADER =
      new Header(
          new GroupIdentity("shop", "orders", 0x0102030405060708L),
          NodeId.of("node-1"),
          0x1111,
          -2,
          NodeId.of("node-2"),
          0x2222,
          Header.UNKNOWN_LIFE);

  private final EnvelopeSerializer serializer = new EnvelopeSerializer();

  @Test
  void every_type_of_message_and_of_outcome_is_read_as_it_was_written() {
    Set<Class<?>> types = new LinkedHashSet<>();
    for (long seed = 0; seed < 300; seed++) {
      RandomMessages messages = new RandomMessages(seed);
      for (int type = 0; type < messages.types(); type++) {
        Envelope sent = messages.envelope(type);
        types.add(sent.message().getClass());
        assertThat(read(serializer.toBinary(sent))).isEqualTo(sent);
        assertThat(throughBuffer(sent, ByteBuffer.allocateDirect(4096))).isEqualTo(sent);
        assertThat(throughBuffer(sent, ByteBuffer.allocate(4096))).isEqualTo(sent);
      }
    }
    assertThat(types).containsExactlyInAnyOrderElementsOf(concrete(PeerMessage.class).toList());
  }

  private static Stream<Class<?>> concrete(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(EnvelopeSerializerTest::concrete)
        : Stream.of(type);
  }

  @Test
  void every_type_of_outcome_has_its_own_kryo_id() {
    Set<Integer> numbers = new LinkedHashSet<>();
    for (Class<?> outcome : Outcome.class.getPermittedSubclasses()) {
      numbers.add(WireTypes.newKryo().getRegistration(outcome).getId());
    }

    assertThat(numbers).hasSameSizeAs(Outcome.class.getPermittedSubclasses());
  }

  @Test
  void the_result_of_a_committed_command_is_read_as_it_was_written() {
    // Tested separately, because equals does not compare the content of a result.
    Outcome.Committed sent = new Outcome.Committed(12, new byte[] {1, 2, 3});
    Envelope read =
        (Envelope) read(serializer.toBinary(new Envelope(HEADER, new ForwardReply(3, 9, sent))));

    Outcome.Committed result =
        (Outcome.Committed) ((ForwardReply) read.message()).outcomes().get(0).outcome();
    assertThat(result.index()).isEqualTo(12);
    assertThat(result.result()).containsExactly(1, 2, 3);
  }

  /**
   * Covers short payloads, which are copied into the cached encoding, and long payloads, which the
   * encoding only refers to.
   */
  @Test
  void entries_for_several_followers_are_serialized_once() {
    List<LogEntry> entries = new ArrayList<>();
    long hash = 5;
    for (int i = 0; i < 6; i++) {
      byte[] payload = new byte[i * i * 300];
      Arrays.fill(payload, (byte) i);
      entries.add(LogEntry.following(hash, 8 + i, 2 + i / 4, LogEntry.Kind.COMMAND, payload));
      hash = entries.get(i).hash();
    }
    for (int count = 0; count <= entries.size(); count++) {
      List<LogEntry> some = new ArrayList<>(entries.subList(0, count));
      Envelope plain = append(1, List.copyOf(some));
      Envelope toOne = append(1, new SharedRun(some));
      assertThat(toOne).isEqualTo(plain);
      Envelope toAnother = append(2, toOne.message());
      assertThat(serializer.toBinary(toOne)).isEqualTo(serializer.toBinary(plain));
      some.clear(); // the second message must reuse the serialized entries
      assertThat(read(serializer.toBinary(toAnother))).isEqualTo(append(2, plain.message()));
    }
  }

  private static Envelope append(long sentNanos, List<LogEntry> entries) {
    EntrySlice slice = new EntrySlice(new LogPosition(1, 7), 5, entries);
    return new Envelope(HEADER, new AppendEntries(4, slice, 3, sentNanos, 0));
  }

  private static Envelope append(long sentNanos, PeerMessage like) {
    EntrySlice slice = ((AppendEntries) like).slice();
    return new Envelope(HEADER, new AppendEntries(4, slice, 3, sentNanos, 0));
  }

  @Test
  void a_heartbeat_is_small() {
    Heartbeat heartbeat =
        new Heartbeat(1_000, 100_000_000, 123_456_789_012_345L, 0, 3_000_000_000L);

    assertThat(serializer.toBinary(new Envelope(HEADER, heartbeat)).length)
        .isLessThanOrEqualTo(100);
  }

  @Test
  void a_repeated_header_is_read_from_the_cache() {
    byte[] frame = serializer.toBinary(new Envelope(HEADER, new PeerMessage.OtherLife(1)));

    Header first = ((Envelope) read(frame)).header();
    assertThat(((Envelope) read(frame)).header()).isSameAs(first);
  }

  @Test
  void the_error_for_an_unsupported_version_names_the_supported_one() {
    byte[] frame = serializer.toBinary(new Envelope(HEADER, new PeerMessage.OtherLife(1)));
    frame[1] = 4;

    assertThatThrownBy(() -> read(frame))
        .isInstanceOf(UnsupportedVersionException.class)
        .hasMessageContaining("format version 4")
        .hasMessageContaining("reads only 3");
  }

  @Test
  void header_fields_of_a_later_version_are_skipped() {
    Envelope sent = new Envelope(HEADER.at(1_234), new PeerMessage.OtherLife(1));
    byte[] frame = serializer.toBinary(sent);
    int lengthAt = Frame.PROLOGUE_BYTES + 1;
    int end = lengthAt + 1 + frame[lengthAt];
    byte[] later = new byte[frame.length + 2];
    System.arraycopy(frame, 0, later, 0, end);
    System.arraycopy(frame, end, later, end + 2, frame.length - end);
    later[lengthAt] = (byte) (frame[lengthAt] + 2);
    HostileBytesTest.seal(later);

    assertThat(read(later)).isEqualTo(sent);
  }

  @Test
  void an_unregistered_type_cannot_be_sent() {
    assertThatThrownBy(() -> serializer.toBinary("text"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> serializer.toBinary(new NodeCommand.Persisted(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("NodeCommand$Persisted");
  }

  @Test
  void a_message_that_the_receiver_could_not_read_is_not_written() {
    refusesToWrite(new Heartbeat(1L << 62, 0, 0, 0));
    refusesToWrite(new Heartbeat(1, -1, 0, 0));
    LogEntry entry = LogEntry.following(5, 1, 1, LogEntry.Kind.NO_OP, new byte[0]);
    refusesToWrite(
        new AppendEntries(1, new EntrySlice(LogPosition.ZERO, 6, List.of(entry)), 0, 0, 0));
    List<Member> crowd = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      crowd.add(new Member(NodeId.of("n" + i), i, "x"));
    }
    refusesToWrite(install(new Configuration(crowd), "f"));
    refusesToWrite(install(configuration("x".repeat(513)), "f"));
    refusesToWrite(install(configuration("x"), "f".repeat(256)));
  }

  @Test
  void the_serializer_still_works_after_refusing_a_message() {
    refusesToWrite(new Heartbeat(-1, 0, 0, 0));
    Envelope sent = new Envelope(HEADER, new Heartbeat(1, 0, 0, 0));

    assertThat(read(serializer.toBinary(sent))).isEqualTo(sent);
  }

  @Test
  void an_overlong_reason_for_a_rejection_is_truncated() {
    Outcome.Rejected sent = new Outcome.Rejected("é".repeat(9_000));
    Envelope read =
        (Envelope) read(serializer.toBinary(new Envelope(HEADER, new ForwardReply(1, 1, sent))));

    Outcome.Rejected outcome =
        (Outcome.Rejected) ((ForwardReply) read.message()).outcomes().get(0).outcome();
    assertThat(sent.reason()).startsWith(outcome.reason());
    assertThat(outcome.reason()).hasSizeGreaterThan(1_000);
  }

  @Test
  void another_manifest_is_refused() {
    byte[] frame = serializer.toBinary(new Envelope(HEADER, new PeerMessage.OtherLife(1)));

    assertThatThrownBy(() -> serializer.fromBinary(frame, "java.lang.Runtime"))
        .isInstanceOf(MalformedBytesException.class);
  }

  private void refusesToWrite(PeerMessage message) {
    assertThatThrownBy(() -> serializer.toBinary(new Envelope(HEADER, message)))
        .isInstanceOf(MalformedBytesException.class);
  }

  private Object read(byte[] frame) {
    return serializer.fromBinary(frame, MANIFEST);
  }

  private Object throughBuffer(Envelope sent, ByteBuffer buffer) {
    buffer.position(9);
    serializer.toBinary(sent, buffer);
    buffer.flip().position(9);
    Object read = serializer.fromBinary(buffer.asReadOnlyBuffer(), MANIFEST);
    assertThat(serializer.fromBinary(buffer, MANIFEST)).isEqualTo(read);
    assertThat(buffer.remaining()).isZero();
    return read;
  }

  private static PeerMessage install(Configuration configuration, String file) {
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            new LogPosition(7, 300), ChainHash.EMPTY, configuration, file, 5000, "00ffabcd");
    return new PeerMessage.InstallSnapshot(8, snapshot, 4096, new Bytes(ascii("part")), -5, 300);
  }

  private static Configuration configuration(String address) {
    return new Configuration(List.of(new Member(NodeId.of("node-1"), 0x1111, address)));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void a_resignation_is_encoded_as_a_read_index_reply_with_round_zero() {
    Envelope resignation = new Envelope(HEADER, new Resignation(8));
    byte[] released =
        serializer.toBinary(new Envelope(HEADER, new PeerMessage.ReadIndexReply(8, 0, 0)));

    assertThat(serializer.toBinary(resignation)).isEqualTo(released);
    assertThat(read(released)).isEqualTo(resignation);
  }
}

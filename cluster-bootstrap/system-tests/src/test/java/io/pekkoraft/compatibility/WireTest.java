package io.pekkoraft.compatibility;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.address.Introduction;
import io.pekkoraft.cluster.address.IntroductionSerializer;
import io.pekkoraft.cluster.formation.FormationExamples;
import io.pekkoraft.cluster.formation.FormationSerializer;
import io.pekkoraft.cluster.remote.AdminMessageSerializer;
import io.pekkoraft.cluster.remote.QuestionExamples;
import io.pekkoraft.codec.ClientSerializer;
import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.codec.RequestFailureSerializer;
import io.pekkoraft.coordination.actor.CoordinationExamples;
import io.pekkoraft.coordination.actor.CoordinationSerializer;
import io.pekkoraft.downing.actor.DowningExamples;
import io.pekkoraft.downing.actor.DowningSerializer;
import io.pekkoraft.journal.operator.OperatorExamples;
import io.pekkoraft.journal.operator.OperatorMessageSerializer;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.transport.GreetingExamples;
import io.pekkoraft.transport.ListenAddressSerializer;
import io.pekkoraft.transport.artery.PartSerializer;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the wire format stays compatible between versions. {@code
 * src/test/compatibility/wire.txt} has an example of every message as the current build encodes it,
 * and {@code -Draft.wire.record=true} regenerates that file. Each release has a frozen copy. {@code
 * docs/internals/format.md} lists the permitted changes.
 */
class WireTest {
  private static final String FILE = "wire.txt";
  private static final Path RECORDED = Release.newest().baselines().resolveSibling(FILE);
  private static final HexFormat HEX = HexFormat.of();

  /**
   * Functions that decode and re-encode a message, keyed by the first word of the example's name.
   */
  private static final Map<String, UnaryOperator<byte[]>> KINDS =
      Map.ofEntries(
          entry("member", encoded -> reencode(new EnvelopeSerializer(), encoded)),
          entry("client", encoded -> reencode(new ClientSerializer(), encoded)),
          entry("failure", encoded -> reencode(new RequestFailureSerializer(), encoded)),
          entry("greeting", GreetingExamples::reencode),
          entry("place", encoded -> reencode(new ListenAddressSerializer(), encoded)),
          entry("part", encoded -> reencode(new PartSerializer(), encoded)),
          entry("introduction", encoded -> reencode(new IntroductionSerializer(), encoded)),
          entry("formation", encoded -> reencode(new FormationSerializer(), encoded)),
          entry("coordination", encoded -> reencode(new CoordinationSerializer(), encoded)),
          entry("downing", encoded -> reencode(new DowningSerializer(), encoded)),
          entry("sent", encoded -> reencode(new AdminMessageSerializer(), encoded)),
          entry("journal", encoded -> reencode(new OperatorMessageSerializer(), encoded)),
          entry("question", QuestionExamples::reencodeQuestion),
          entry("answer", QuestionExamples::reencodeAnswer),
          entry("head", head -> head));

  /** The kinds of messages that are not wrapped in a {@link Frame}, and so have no checksum. */
  private static final List<String> PLAIN = List.of("question", "answer", "head");

  /**
   * Messages that omit their last field if it is 0. A later version that appends new fields must
   * write that 0 first.
   */
  private static final List<String> SHORTENED =
      List.of(
          "client view-in-epoch",
          "member append-refusal",
          "member append-reply",
          "member heartbeat",
          "member heartbeat-in-transfer",
          "member heartbeat-with-results",
          "question 17",
          "answer 19");

  private static byte[] reencode(SerializerWithStringManifest serializer, byte[] encoded) {
    try {
      return serializer.toBinary(serializer.fromBinary(encoded, serializer.manifest(encoded)));
    } catch (NotSerializableException malformed) {
      throw new AssertionError(malformed);
    }
  }

  private static byte[] reencode(String example, byte[] encoded) {
    return Objects.requireNonNull(KINDS.get(kind(example))).apply(encoded);
  }

  private static String kind(String example) {
    return example.substring(0, example.indexOf(' '));
  }

  private static int bodyAt(String example) {
    return PLAIN.contains(kind(example)) ? 0 : Frame.PROLOGUE_BYTES;
  }

  @Test
  void the_current_encoding_matches_the_recorded_one() throws IOException {
    if (Boolean.getBoolean("raft.wire.record")) {
      List<String> lines = new ArrayList<>();
      examples().forEach((example, encoded) -> lines.add(example + " = " + HEX.formatHex(encoded)));
      Files.write(RECORDED, lines);
    }

    Map<String, String> today = new TreeMap<>();
    examples().forEach((example, encoded) -> today.put(example, HEX.formatHex(encoded)));
    assertThat(today)
        .as(
            "-Draft.wire.record=true records the new encoding; first read 'Side by side' in"
                + " docs/internals/format.md")
        .isEqualTo(read(RECORDED));
  }

  /**
   * Decodes each message of the release and encodes it again. Fields added since the release follow
   * the old ones, so the old body must be a prefix of the new body.
   */
  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void the_messages_of_a_release_can_be_decoded(Release release) throws IOException {
    Map<String, String> examples = read(release.baselines().resolve(FILE));
    assertThat(examples).hasSizeGreaterThan(50);
    if (release == Release.V0_6_0) {
      // In this example, the leader says that a member of 0.3.0 may lead next.
      byte[] beside = HEX.parseHex(examples.remove("downing refusal"));
      assertThatThrownBy(() -> reencode("downing refusal", beside))
          .hasMessageContaining("Upgrade all processes to 0.6.0 first");
    }
    examples.forEach((example, encoded) -> {
      byte[] today = reencode(example, HEX.parseHex(encoded));
      assertThat(HEX.formatHex(today).substring(2 * bodyAt(example)))
          .as(example)
          .startsWith(encoded.substring(2 * bodyAt(example)));
    });
  }

  @Test
  void fields_appended_by_a_later_version_are_ignored() {
    examples()
        .forEach((example, encoded) -> {
          byte[] later = Arrays.copyOf(encoded, encoded.length + 3);
          later[encoded.length + (SHORTENED.contains(example) ? 1 : 0)] = 1;
          if (bodyAt(example) > 0) {
            updateChecksum(later);
          }
          assertThat(kind(example).equals("head") ? encoded : reencode(example, later))
              .as(example)
              .isEqualTo(encoded);
        });
  }

  private static void updateChecksum(byte[] frame) {
    CRC32C crc = new CRC32C();
    crc.update(frame, Frame.PROLOGUE_BYTES, frame.length - Frame.PROLOGUE_BYTES);
    ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(2, (int) crc.getValue());
  }

  @Test
  void there_is_an_example_of_each_kind_of_message() {
    Collection<PeerMessage> messages = MessageExamples.ofMembers().values();
    assertThat(types(messages)).containsAll(concrete(PeerMessage.class).toList());
    assertThat(types(MessageExamples.ofClients().values()))
        .containsAll(concrete(ClientMessage.class).toList());
    List<Outcome> outcomes =
        messages.stream()
            .filter(PeerMessage.ForwardReply.class::isInstance)
            .map(reply -> ((PeerMessage.ForwardReply) reply).outcomes().get(0).outcome())
            .toList();
    assertThat(types(outcomes)).containsAll(concrete(Outcome.class).toList());
  }

  private static List<Class<?>> types(Collection<?> values) {
    return values.stream().<Class<?>>map(Object::getClass).toList();
  }

  private static Stream<Class<?>> concrete(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(WireTest::concrete)
        : Stream.of(type);
  }

  private static Map<String, byte[]> examples() {
    Map<String, byte[]> all = new TreeMap<>();
    EnvelopeSerializer members = new EnvelopeSerializer();
    MessageExamples.ofMembers()
        .forEach((name, message) ->
            all.put(
                "member " + name, members.toBinary(new Envelope(MessageExamples.HEADER, message))));
    ClientSerializer clients = new ClientSerializer();
    MessageExamples.ofClients()
        .forEach((name, message) ->
            all.put(
                "client " + name,
                clients.toBinary(new ClientEnvelope("pekko://s@h:1", -3, true, message))));
    all.put(
        "client of another version",
        clients.toBinary(new ClientEnvelope("pekko://s@h:1", -3, false, 2, null)));
    all.put(
        "failure of a request",
        new RequestFailureSerializer()
            .toBinary(
                new RaftRequestException("Add to 'shop'", new Outcome.Indeterminate("lost"))));
    all.putAll(GreetingExamples.all());
    IntroductionSerializer introductions = new IntroductionSerializer();
    all.put(
        "introduction of a member",
        introductions.toBinary(
            new Introduction("shop", NodeId.of("a"), 7, -8, "pekko://s@h:1", true)));
    all.put(
        "introduction of a client",
        introductions.toBinary(new Introduction("shop", null, 0, -8, "pekko://s@h:1", false)));
    FormationSerializer formation = new FormationSerializer();
    FormationExamples.all()
        .forEach((name, value) -> all.put("formation " + name, formation.toBinary(value)));
    CoordinationSerializer coordination = new CoordinationSerializer();
    CoordinationExamples.all()
        .forEach((name, value) -> all.put("coordination " + name, coordination.toBinary(value)));
    all.putAll(DowningExamples.all());
    all.putAll(QuestionExamples.all());
    all.putAll(OperatorExamples.all());
    return all;
  }

  /** Returns the examples of a file, in hexadecimal. */
  private static Map<String, String> read(Path file) throws IOException {
    Map<String, String> examples = new TreeMap<>();
    for (String line : Files.readAllLines(file)) {
      int equals = line.indexOf(" = ");
      examples.put(line.substring(0, equals), line.substring(equals + 3));
    }
    return examples;
  }
}

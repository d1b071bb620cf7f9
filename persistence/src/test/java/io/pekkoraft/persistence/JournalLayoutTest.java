package io.pekkoraft.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.UnsupportedVersionException;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JournalLayoutTest {
  private static final String MANIFEST = "raft";
  private final JournalSerializer serializer = new JournalSerializer();

  @Test
  void version_2_matches_its_golden_file() throws IOException {
    List<String> written = new ArrayList<>();
    examples()
        .forEach((name, value) ->
            written.add(name + " " + HexFormat.of().formatHex(serializer.toBinary(value))));

    assertThat(written).isEqualTo(golden(2));
  }

  @Test
  void membership_changes_use_version_3_and_match_its_golden_file() throws IOException {
    List<String> written = new ArrayList<>();
    examplesOfVersion3()
        .forEach((name, value) ->
            written.add(name + " " + HexFormat.of().formatHex(serializer.toBinary(value))));

    assertThat(written).isEqualTo(golden(3));
    assertThat(readGolden(3)).isEqualTo(List.copyOf(examplesOfVersion3().values()));
  }

  @Test
  void session_entries_require_version_4_and_match_its_golden_file() throws IOException {
    List<String> written = new ArrayList<>();
    examplesOfVersion4()
        .forEach((name, value) ->
            written.add(name + " " + HexFormat.of().formatHex(serializer.toBinary(value))));

    assertThat(written).isEqualTo(golden(4));
    assertThat(readGolden(4)).isEqualTo(List.copyOf(examplesOfVersion4().values()));
    for (Object value : examplesOfVersion4().values()) {
      byte[] record = serializer.toBinary(value);
      record[1] = 3;
      assertThatThrownBy(() -> read(record)).isInstanceOf(MalformedBytesException.class);
    }
  }

  @Test
  void version_3_content_is_rejected_in_a_version_2_record() {
    for (Object value : examplesOfVersion3().values()) {
      byte[] record = serializer.toBinary(value);
      assertThat(record[1]).isEqualTo((byte) 3);
      record[1] = 2;
      assertThatThrownBy(() -> read(record)).isInstanceOf(MalformedBytesException.class);
    }
  }

  @Test
  void versions_1_and_2_stay_readable() throws IOException {
    assertThat(readGolden(1)).isEqualTo(List.copyOf(examplesOfVersion1().values()));
    assertThat(readGolden(2)).isEqualTo(List.copyOf(examples().values()));
  }

  private List<Object> readGolden(int version) throws IOException {
    List<Object> read = new ArrayList<>();
    for (String line : golden(version)) {
      read.add(read(HexFormat.of().parseHex(line.substring(line.indexOf(' ') + 1))));
    }
    return read;
  }

  @Test
  void version_2_flags_are_rejected_in_a_version_1_record() {
    HardState promised = new HardState(5, null).holdingOffFor(500_000_000);
    byte[] record = serializer.toBinary(new LogBatch(promised, null, 0, List.of()));
    record[1] = 1;

    assertThatThrownBy(() -> read(record))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageContaining("unknown flags 16");
  }

  @Test
  void random_batches_survive_a_round_trip() {
    for (long seed = 0; seed < 50; seed++) {
      RandomJournal journal = new RandomJournal(seed);
      for (int i = 0; i < 40; i++) {
        LogBatch batch = journal.next();
        assertThat(read(serializer.toBinary(batch))).isEqualTo(batch);
        ByteBuffer buffer = ByteBuffer.allocateDirect(4096).position(5);
        serializer.toBinary(batch, buffer);
        assertThat(serializer.fromBinary(buffer.flip().position(5), MANIFEST)).isEqualTo(batch);
        assertThat(buffer.remaining()).isZero();
      }
    }
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // identity is meant
  void long_payloads_are_referenced_instead_of_copied() {
    for (int length = 1000; length < 1050; length++) {
      List<LogEntry> entries = entries(1, 3, 7, length);
      LogBatch batch = new LogBatch(new HardState(3, null), null, 0, entries);
      assertThat(read(serializer.toBinary(batch))).isEqualTo(batch);
    }
    List<LogEntry> entries = entries(1, 3, 7, 4096);
    List<byte[]> pieces = new ArrayList<>();
    serializer
        .toPieces(new LogBatch(new HardState(3, null), null, 0, entries))
        .forEach((bytes, from, length) -> pieces.add(bytes));
    assertThat(entries)
        .allMatch(entry -> pieces.stream().anyMatch(piece -> piece == entry.payload()));
  }

  @Test
  void an_entry_has_at_most_three_bytes_of_overhead() {
    List<LogEntry> entries = entries(4711, 30, 100, 20);
    int batch = serializer.toBinary(new LogBatch(new HardState(30, null), null, 0, entries)).length;

    assertThat(batch - 100 * 20).isLessThanOrEqualTo(100 * 3 + 40);
  }

  @Test
  void mutated_records_are_rejected_as_malformed_without_allocating_much_memory() {
    List<byte[]> records = new ArrayList<>();
    RandomJournal journal = new RandomJournal(3);
    for (int i = 0; i < 60; i++) {
      records.add(serializer.toBinary(journal.next()));
    }
    examples().values().forEach(value -> records.add(serializer.toBinary(value)));

    // The first run loads the classes, so that the second run measures only the memory that
    // decoding allocates.
    readMutations(records, Long.MAX_VALUE);
    readMutations(records, 8192);
  }

  private void readMutations(List<byte[]> records, long maxExtraBytes) {
    Random random = new Random(42);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int accepted = 0;
    for (int i = 0; i < 40_000; i++) {
      byte[] record = mutate(records, random);
      boolean resealed = i % 2 == 0 && record.length > Frame.PROLOGUE_BYTES;
      if (resealed) {
        seal(record);
      }
      long before = threads.getCurrentThreadAllocatedBytes();
      Object value = readOrRefuse(record);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertThat(allocated - 2L * record.length).as("mutation %d", i).isLessThan(maxExtraBytes);
      if (value != null) {
        accepted++;
        // The decoder may accept a changed record only if its checksum was recomputed. The decoded
        // value must then survive a round trip.
        assertThat(resealed || records.stream().anyMatch(known -> Arrays.equals(known, record)))
            .isTrue();
        assertThat(read(serializer.toBinary(value))).isEqualTo(value);
      }
    }
    assertThat(accepted).isBetween(100, 20_000);
  }

  private @Nullable Object readOrRefuse(byte[] record) {
    try {
      return read(record);
    } catch (MalformedBytesException e) {
      return null;
    }
  }

  @Test
  void a_witness_stores_nine_bytes_per_command_of_any_size() {
    List<LogEntry> entries =
        entries(4711, 30, 100, 50_000).stream().map(LogEntry::forWitness).toList();
    byte[] batch = serializer.toBinary(new LogBatch(new HardState(30, null), null, 0, entries));

    assertThat(batch.length).isLessThanOrEqualTo(100 * 9 + 40);
    assertThat(read(batch)).isEqualTo(new LogBatch(new HardState(30, null), null, 0, entries));
  }

  @Test
  void the_chain_hash_detects_a_changed_payload_despite_a_valid_checksum() {
    LogBatch batch = new LogBatch(new HardState(3, null), null, 0, entries(9, 3, 4, 50));
    byte[] record = serializer.toBinary(batch);
    record[record.length - 30] ^= 1;
    seal(record);

    assertThatThrownBy(() -> read(record))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageContaining("chain hash of entry 12@3");
  }

  @Test
  void an_unknown_version_is_rejected_and_the_error_names_the_supported_range() {
    byte[] record = serializer.toBinary(RandomJournal.FOUNDED);
    record[1] = 5;

    assertThatThrownBy(() -> read(record))
        .isInstanceOf(UnsupportedVersionException.class)
        .hasMessageContaining("format version 5")
        .hasMessageContaining("reads 1 to 4")
        .hasMessageContaining("upgrade this node");
  }

  @Test
  void values_that_could_not_be_read_back_are_not_written() {
    List<LogEntry> gap = new ArrayList<>(entries(1, 1, 3, 5));
    gap.remove(1);
    refusesToWrite(new LogBatch(new HardState(1, null), null, 0, gap));
    refusesToWrite(new LogBatch(new HardState(1L << 62, null), null, 0, List.of()));
    refusesToWrite(new LogBatch(new HardState(1, null), null, -1, List.of()));
    refusesToWrite(new LogBatch(new HardState(1, null), descriptor("x".repeat(256)), 0, List.of()));
    assertThatThrownBy(() -> serializer.toBinary("text"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("java.lang.String");
  }

  private void refusesToWrite(LogBatch batch) {
    assertThatThrownBy(() -> serializer.toBinary(batch))
        .isInstanceOf(MalformedBytesException.class);
  }

  private Object read(byte[] record) {
    return serializer.fromBinary(record, MANIFEST);
  }

  private static byte[] mutate(List<byte[]> records, Random random) {
    byte[] record = records.get(random.nextInt(records.size())).clone();
    switch (random.nextInt(4)) {
      case 0 -> {
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          record[random.nextInt(record.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return record;
      }
      case 1 -> {
        return Arrays.copyOf(record, random.nextInt(record.length + 20));
      }
      case 2 -> {
        byte[] other = records.get(random.nextInt(records.size()));
        int cut = random.nextInt(Math.min(record.length, other.length));
        byte[] spliced = other.clone();
        System.arraycopy(record, 0, spliced, 0, cut);
        return spliced;
      }
      default -> {
        int at = random.nextInt(record.length);
        Arrays.fill(record, at, Math.min(record.length, at + 1 + random.nextInt(8)), (byte) -1);
        return record;
      }
    }
  }

  /** Recomputes the checksum, so that the decoder reaches its later checks. */
  private static void seal(byte[] record) {
    CRC32C crc = new CRC32C();
    crc.update(record, Frame.PROLOGUE_BYTES, record.length - Frame.PROLOGUE_BYTES);
    ByteBuffer.wrap(record).order(java.nio.ByteOrder.LITTLE_ENDIAN).putInt(2, (int) crc.getValue());
  }

  private static Map<String, Object> examples() {
    Map<String, Object> examples = examplesOfVersion1();
    HardState promised = new HardState(5, NodeId.of("b")).holdingOffFor(3_000_000_000L);
    examples.put("hold-off", new LogBatch(promised, null, 0, mixed()));
    examples.put(
        "needs-readmission",
        new LogBatch(promised.inNeedOfReadmission(), descriptor("41-9.snapshot"), 0, List.of()));
    LogEntry skip =
        LogEntry.following(
            7, 43, 5, LogEntry.Kind.SKIP, new SkippedEntry(42, 0x1122334455667788L).toPayload());
    examples.put("skip", new LogBatch(new HardState(5, null), null, 0, List.of(skip)));
    return examples;
  }

  private static Map<String, Object> examplesOfVersion3() {
    Member d = new Member(NodeId.of("d"), 4, "pekko://system@host-d:7355");
    List<Member> voters = RandomJournal.CONFIGURATION.voters();
    Configuration joint = new Configuration(List.of(d), voters, voters.subList(0, 1));
    Map<String, Object> examples = new LinkedHashMap<>();
    LogEntry entry =
        LogEntry.following(
            7, 43, 5, LogEntry.Kind.CONFIGURATION, ConfigurationEntry.toPayload(joint));
    examples.put("configuration", new LogBatch(new HardState(5, null), null, 0, List.of(entry)));
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            new LogPosition(9, 41),
            0x1122334455667788L,
            new Configuration(voters, List.of(d)),
            "41-9.snapshot",
            5000,
            "00ff");
    examples.put("received-snapshot", new LogBatch(new HardState(9, null), snapshot, 0, List.of()));
    examples.put("stored-snapshot", new StoredSnapshot(RandomJournal.FOUNDED, snapshot));
    List<LogEntry> witnessed = mixed().stream().map(LogEntry::forWitness).toList();
    examples.put("witnessed", new LogBatch(new HardState(2, null), null, 0, witnessed));
    Member witness = new Member(NodeId.of("w"), 5, "pekko://system@host-w:7355", true);
    examples.put(
        "witness-founded",
        new Founded(
            RandomJournal.FOUNDED.group(),
            witness.id(),
            witness.incarnation(),
            new Configuration(voters).withVoter(witness)));
    HardState started = new HardState(5, null).knowing(new MemberStart(d.id(), 4, 1_048_583));
    examples.put("started", new LogBatch(started, null, 0, List.of()));
    return examples;
  }

  private static Map<String, Object> examplesOfVersion4() {
    Map<String, SessionRequest> requests = new LinkedHashMap<>();
    requests.put("open", new SessionRequest.Open(60_000_000_000L));
    requests.put("command", new SessionRequest.Command(43, 7, 5, ascii("put x 1")));
    requests.put("keep-alive", new SessionRequest.KeepAlive(43, 8));
    requests.put("close", new SessionRequest.Close(43));
    requests.put("keyed", new SessionRequest.Keyed("order-4711", 600, ascii("put x 1")));
    requests.put("tick", new SessionRequest.Tick());
    Map<String, Object> examples = new LinkedHashMap<>();
    requests.forEach((name, request) -> {
      byte[] payload = SessionEntry.toPayload(request.toBytes(), 0x1122334455667788L);
      LogEntry entry = LogEntry.following(7, 43, 5, LogEntry.Kind.SESSION, payload);
      examples.put(name, new LogBatch(new HardState(5, null), null, 0, List.of(entry)));
      examples.put(
          name + "-of-a-witness",
          new LogBatch(new HardState(5, null), null, 0, List.of(entry.forWitness())));
    });
    return examples;
  }

  private static Map<String, Object> examplesOfVersion1() {
    Map<String, Object> examples = new LinkedHashMap<>();
    examples.put("founded", RandomJournal.FOUNDED);
    examples.put("term", new LogBatch(new HardState(5, null), null, 0, List.of()));
    examples.put("vote", new LogBatch(new HardState(300, NodeId.of("b")), null, 0, List.of()));
    examples.put("entries", new LogBatch(new HardState(2, null), null, 0, mixed()));
    examples.put("truncation", new LogBatch(new HardState(2, null), null, 1, mixed()));
    examples.put(
        "received-snapshot",
        new LogBatch(new HardState(9, NodeId.of("c")), descriptor("41-9.snapshot"), 0, List.of()));
    examples.put(
        "stored-snapshot", new StoredSnapshot(RandomJournal.FOUNDED, descriptor("41-9.snapshot")));
    return examples;
  }

  private static SnapshotDescriptor descriptor(String file) {
    return new SnapshotDescriptor(
        new LogPosition(9, 41),
        0x1122334455667788L,
        RandomJournal.CONFIGURATION,
        file,
        1_000_000,
        "00ffabcd");
  }

  /** Returns a no-op and a command of term 1, followed by a command of term 2. */
  private static List<LogEntry> mixed() {
    LogEntry one = LogEntry.following(ChainHash.EMPTY, 1, 1, LogEntry.Kind.NO_OP, new byte[0]);
    LogEntry two = LogEntry.following(one.hash(), 2, 1, LogEntry.Kind.COMMAND, ascii("put x 1"));
    LogEntry three = LogEntry.following(two.hash(), 3, 2, LogEntry.Kind.COMMAND, ascii("put y 2"));
    return List.of(one, two, three);
  }

  private static List<LogEntry> entries(long firstIndex, long term, int count, int payloadBytes) {
    List<LogEntry> entries = new ArrayList<>();
    long hash = 99;
    for (int i = 0; i < count; i++) {
      LogEntry entry =
          LogEntry.following(
              hash, firstIndex + i, term, LogEntry.Kind.COMMAND, new byte[payloadBytes]);
      entries.add(entry);
      hash = entry.hash();
    }
    return entries;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns the lines of a golden file, each with a name and a record in hexadecimal. */
  private static List<String> golden(int version) throws IOException {
    try (InputStream in =
        JournalLayoutTest.class.getResourceAsStream("journal-v" + version + ".golden")) {
      byte[] lines = Objects.requireNonNull(in).readAllBytes();
      return new String(lines, StandardCharsets.US_ASCII).lines().toList();
    }
  }
}

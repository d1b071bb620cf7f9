package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static io.pekkoraft.journal.machine.MachineUnderTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the journal's binary formats, field by field. The expected bytes must never change. */
class JournalBytesTest {
  private static final String ID = "03 617c62 "; // "a|b", in slice 903
  private static final String VALUE = "07 016d 0178 ";
  private static final String EVENT =
      "L1 0177 00 07 016d 026531 00 01 0174 L9 "; // number, writer, adapter, payload, ...
  private static final String COMMAND =
      "01 La L3e8 Le L0 07 "
          + ("01" + ID + "L1 ")
          + ("02" + ID + "L2 01 L0 01 " + EVENT)
          + ("03" + ID + "01 L5 ")
          + ("05" + ID + "L3 L1 L8 00 01aa ")
          + ("06" + ID + "L4 L0 L0 L5 L6 ")
          + ("04" + ID + "L5 00 01bb ")
          + ("07" + ID + "L6 L1 01 " + VALUE + "0174 L8 ");
  private static final String STAMP = "Lfa787 ";
  private static final String STATE = ID + "Lfab87 L1 01 " + VALUE + "0174 L8 ";
  private static final String IMAGE =
      "01 0000 03ff "
          + entry("63", "01 L3ea L1 L2 L23c349e9 Le L0")
          + entry("64" + ID, "La L6 " + STATE)
          + entry("65" + ID + "L1", STAMP + EVENT)
          + entry("67 0174 Lfab87", "64" + ID)
          + entry("68" + ID, "L1 L0 La L2 La L2 L0")
          + entry("69 " + STAMP, "617c62")
          + entry("6f L1", "617c62")
          + entry("70 L1 L0", "aa")
          + entry("70 L2 L0", "bb")
          + entry("72" + ID, "La L4")
          + entry("73" + ID + "L1", "L1 L8 L1 01")
          + entry("74 0174 " + STAMP, "65" + ID + "L1")
          + entry("75 La L5", "L2 01 L3e9")
          + entry("79 0161 " + STAMP, "65" + ID + "L1")
          + entry("7a 0161 Lfab87", "64" + ID)
          + "00000000";

  private final MachineUnderTest journal = new MachineUnderTest(2);

  /** Parses hexadecimal fields. A field that begins with L is an eight-byte number. */
  private static byte[] bytes(String fields) {
    StringBuilder hex = new StringBuilder();
    for (String field : fields.trim().split(" +", -1)) {
      hex.append(
          field.startsWith("L") ? "0".repeat(17 - field.length()) + field.substring(1) : field);
    }
    return HexFormat.of().parseHex(hex);
  }

  private static String entry(String key, String value) {
    return "%08x %s %08x %s ".formatted(bytes(key).length, key, bytes(value).length, value);
  }

  @Test
  void the_encoding_of_a_command_and_of_its_results_and_stored_data_is_stable() throws IOException {
    List<JournalOperation> operations =
        List.of(
            new JournalOperation.Open("a|b", 1),
            new JournalOperation.Append("a|b", 2, true, 0, List.of(event(1, "t"))),
            new JournalOperation.DeleteEvents("a|b", true, 5),
            new JournalOperation.SaveSnapshot("a|b", 3, 1, 8, 0, bytes("aa")),
            new JournalOperation.DeleteSnapshots("a|b", 4, new SnapshotCriteria(0, 0, 5, 6)),
            new JournalOperation.AddPart("a|b", 5, 0, bytes("bb")),
            new JournalOperation.PutState("a|b", 6, 1, value("x"), "t", 8));
    assertThat(new JournalBatch(10, 1000, 14, 0, operations).encode()).isEqualTo(bytes(COMMAND));

    assertThat(journal.machine.apply(1, bytes(COMMAND)))
        .isEqualTo(bytes("01 01 07 00 L0 00 L0 01 L1 00 L0 00 L0 01 L1 00 L0"));
    assertThat(journal.image()).isEqualTo(bytes(IMAGE));
    assertThat(journal.machine.apply(2, bytes("02"))).isEqualTo(bytes("01 00"));
    assertThat(
            OperationResult.encode(
                List.of(
                    new OperationResult(OperationResult.Code.CONFLICT, 1),
                    new OperationResult(OperationResult.Code.FENCED, 2))))
        .isEqualTo(bytes("01 01 02 02 L1 03 L2"));
    assertThat(new EntitySnapshot(1, 2, value("x"), null).content())
        .isEqualTo(bytes("01 " + VALUE + "00"));
  }

  @Test
  void the_encoding_of_the_additions_in_version_2_is_stable() throws IOException {
    journal.machine.useVersion(2);
    String report = "0d 016e L1 L3e8 01 01 01 ";
    JournalOperation decoded = new JournalOperation.Report("n", 1, 1000, true, 1, 1);
    assertThat(decoded.encode()).isEqualTo(bytes(report));
    List<EntityEvent> events = LongStream.rangeClosed(1, 6).mapToObj(n -> event(n)).toList();
    journal.applyAll(
        10,
        new JournalOperation.Open("a|b", 1),
        new JournalOperation.Append("a|b", 2, true, 0, events),
        new JournalOperation.DeleteEvents("a|b", true, 6),
        decoded);
    assertThat(journal.apply(10, new JournalOperation.PutState("a|b", 6, 1, value("x"), "t", 8)))
        .isEqualTo(new OperationResult(OperationResult.Code.LOCKED, 1));
    journal.epoch = 2;
    journal.applyAll(10);

    String gaps = "01 00 L3ee L72711e8 ";
    assertThat(journal.image())
        .containsSequence(bytes(entry("68" + ID, "L6 L6 La L2 La L2 L0 L1 L0")))
        .containsSequence(bytes(entry("6c", "L2 " + gaps)))
        .containsSequence(bytes(entry("76", "01" + report)))
        .containsSequence(bytes(entry("78" + ID, "L5 L6")));
    check(new PageQuery.Condition(), "0d", "01 L2 01 " + gaps + "L0 01 L1c9c47a3ff");
  }

  @Test
  void version_2_stores_the_persistence_id_of_a_snapshot_upload_and_remembers_a_deletion()
      throws IOException {
    journal.machine.useVersion(2);
    PageQuery traces = new PageQuery.SnapshotTraces("a|b");
    check(traces, "11" + ID, "00 L0 01 L0");
    journal.apply(10, new JournalOperation.AddPart("a|b", 5, 0, bytes("bb")));
    assertThat(journal.image()).containsSequence(bytes(entry("75 La L5", "L1 01 L3e8 " + ID)));
    check(traces, "11" + ID, "01 01 L0 01 L0");
    journal.apply(10, new JournalOperation.DeleteSnapshots("a|b", 6, SnapshotCriteria.ALL));
    check(traces, "11" + ID, "01 00 L0 01 L0");
  }

  @Test
  void version_3_stores_the_request_count_of_a_former_owner() throws IOException {
    journal.machine.useVersion(3);
    journal.apply(10, new JournalOperation.Open("a|b", 5));
    journal.apply(11, new JournalOperation.Open("a|b", 1));
    assertThat(journal.image()).containsSequence(bytes(entry("66 La", "L5")));
  }

  @Test
  void the_encoding_of_queries_and_their_answers_is_stable() throws IOException {
    journal.machine.restore(new ByteArrayInputStream(bytes(IMAGE)));
    PageQuery.Window window = new PageQuery.Window(1, 0xfffff, 200);
    String within = "L1 Lfffff c801";
    String end = "Lfabff 01 Lfabff";

    check(new PageQuery.LastStamp(), "01", "00 L0 01 Lfabff");
    check(
        new PageQuery.EventsOf("a|b", 1, 2, 3),
        "02" + ID + "L1 L2 03",
        "01" + ID + STAMP + EVENT + "L2 01 L1");
    check(
        new PageQuery.EventsAfter(StampSelection.tag("t"), window),
        "03 01 0174 00 ff07 " + within,
        "01" + ID + STAMP + EVENT + end);
    check(new PageQuery.IdsAfter(window), "04 " + within, "01" + ID + STAMP + end);
    check(
        new PageQuery.StatesAfter(StampSelection.slices("a", 512, 1023), window),
        "05 00 0161 8004 ff07 " + within,
        "01" + STATE + end);
    check(new PageQuery.StateOf("a|b"), "06" + ID, "01" + STATE + "L0 01 L0");
    check(
        new PageQuery.SnapshotOf("a|b", new SnapshotCriteria(1, 2, 3, 9)),
        "07" + ID + "L1 L2 L3 L9",
        "01 L1 L8 L1 01 01aa L0 01 L0");
    check(new PageQuery.PartOf(2, 0), "08 L2 00", "01 01bb L0 01 L0");
  }

  @Test
  void the_recent_writes_have_these_bytes_and_are_unknown_after_a_restore() throws IOException {
    journal.machine.apply(7, bytes(COMMAND));
    String writes =
        Stream.of("200000000", "100017b87", "300000061", "400000074", "500000061", "600000074")
            .map(name -> " L7 L" + name + " 8707")
            .collect(Collectors.joining());

    check(new PageQuery.WritesAfter(6), "0c L6", "06" + writes + " L7 01 L0");
    check(new PageQuery.WritesAfter(7), "0c L7", "00 L7 01 L0");
    journal.machine.restore(new ByteArrayInputStream(bytes(IMAGE)));
    check(new PageQuery.WritesAfter(6), "0c L6", "00 L0 01 L0");
  }

  @Test
  void the_operation_that_advances_the_clock_has_these_bytes_and_never_sets_the_clock_back() {
    String close = "0c 07 28636c6f636b29 ";
    assertThat(new JournalOperation.Close(0x1000).encode()).isEqualTo(bytes(close + "L1000"));

    journal.machine.apply(1, bytes("01 La L3e8 Le L0 02 " + close + "L1000 " + close + "L1"));
    byte[] overflow = bytes("01 La L3e8 Le L0 01 " + close + "L7fffffffffffffff");

    assertThat(journal.machine.apply(2, overflow)).isEqualTo(OperationResult.malformed());
    check(new PageQuery.LastStamp(), "01", "00 L0 01 L4003ff");
    check(new PageQuery.LastEpoch(), "0b", "00 L0 01 Le");
  }

  private void check(PageQuery query, String fields, String answer) {
    assertThat(query.encode()).as("%s", query).isEqualTo(bytes("01 " + fields));
    assertThat(journal.machine.query(query.encode()))
        .as("the answer to %s", query)
        .isEqualTo(bytes("01 " + answer));
  }
}

package io.pekkoraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.coordination.TableCommand.Remove;
import io.pekkoraft.coordination.TableResult.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class CoordinationTableTest {
  private static final SessionId A = new SessionId("pekko://s@a:1", 0x0102030405060708L);
  private static final SessionId B = new SessionId("pekko://s@b:1", 2);

  private final CoordinationTable table = new CoordinationTable();

  @Test
  void a_command_takes_effect_only_if_its_expected_token_matches() {
    assertThat(apply(5, new Assign("x", 0, A, "", 0))).isEqualTo(new TableResult(Status.DONE, 5));
    assertThat(apply(6, new Assign("x", 0, B, "", 0)))
        .isEqualTo(new TableResult(Status.OTHER_TOKEN, 5));
    assertThat(apply(7, new Assign("x", 5, B, "me", 9_000_000)))
        .isEqualTo(new TableResult(Status.DONE, 7));
    assertThat(table.view().entry("x")).isEqualTo(new TableEntry("x", 7, B, "me", 9_000_000));
    assertThat(apply(8, new Remove("x", 5))).isEqualTo(new TableResult(Status.OTHER_TOKEN, 7));
    assertThat(apply(9, new Remove("x", 7))).isEqualTo(new TableResult(Status.DONE, 0));
    assertThat(apply(10, new Remove("x", 7))).isEqualTo(new TableResult(Status.OTHER_TOKEN, 0));
    assertThat(table.view().entries()).isEmpty();
    assertThat(table.view().appliedIndex()).isEqualTo(10);
  }

  @Test
  void a_view_of_the_table_is_not_changed_by_later_commands() {
    apply(5, new Assign("x", 0, A, "", 0));
    TableView before = table.view();
    apply(6, new Assign("y", 0, A, "", 0));
    assertThat(before.entries()).hasSize(1);
    assertThat(before.heldBy(A)).hasSize(1);
    assertThat(table.view().heldBy(A)).extracting(TableEntry::name).containsExactly("x", "y");
    assertThat(table.view().heldBy(B)).isEmpty();
    assertThat(table.view()).isSameAs(table.view());
  }

  @Test
  void a_corrupt_command_returns_malformed_and_changes_nothing() {
    apply(5, new Assign("x", 0, A, "", 0));
    byte[] good = new Assign("x", 5, B, "owner", 7_000_000).toBytes();
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 20_000; run++) {
      byte[] bad = Arrays.copyOf(good, random.nextInt(4) == 0 ? random.nextInt(90) : good.length);
      for (int flips = random.nextInt(1, 5); flips > 0 && bad.length > 0; flips--) {
        bad[random.nextInt(bad.length)] = (byte) random.nextInt();
      }
      if (!Arrays.equals(bad, good)) {
        assertThat(TableResult.fromBytes(table.apply(6, bad)).status()).isEqualTo(Status.MALFORMED);
      }
    }
    assertThat(table.view().entry("x")).isEqualTo(new TableEntry("x", 5, A, "", 0));
  }

  @Test
  void corrupt_commands_with_valid_checksums_never_break_a_snapshot() throws IOException {
    byte[] good = new Assign("x", 0, A, "owner", 7_000_000).toBytes();
    SplittableRandom random = new SplittableRandom(2);
    for (int run = 0; run < 20_000; run++) {
      byte[] bad = good.clone();
      bad[6 + random.nextInt(bad.length - 6)] = (byte) random.nextInt();
      CRC32C crc = new CRC32C();
      crc.update(bad, 6, bad.length - 6);
      for (int i = 0; i < 4; i++) {
        bad[2 + i] = (byte) (crc.getValue() >>> (8 * i));
      }
      table.apply(run + 1, bad);
    }
    CoordinationTable other = new CoordinationTable();
    other.restore(new ByteArrayInputStream(snapshot(table)));
    assertThat(other.view().entries()).containsExactlyElementsOf(table.view().entries());
  }

  @Test
  void a_full_table_rejects_new_names() {
    for (int i = 0; i < CoordinationLimits.MAX_TABLE_NAMES; i++) {
      apply(i + 1, new Assign("n" + i, 0, A, "", 0));
    }
    assertThat(apply(20_000, new Assign("more", 0, A, "", 0)).status()).isEqualTo(Status.FULL);
    assertThat(apply(20_001, new Assign("n7", 8, B, "", 0)).status()).isEqualTo(Status.DONE);
  }

  @Test
  void a_snapshot_restores_the_table_and_a_truncated_snapshot_changes_nothing() throws IOException {
    apply(5, new Assign("b", 0, A, "", 0));
    apply(6, new Assign("a", 0, B, "größe", 1_000_000_000));
    byte[] snapshot = snapshot(table);
    CoordinationTable other = new CoordinationTable();
    other.restore(new ByteArrayInputStream(snapshot));
    assertThat(other.view().entries()).containsExactlyElementsOf(table.view().entries());
    assertThat(other.view().appliedIndex()).isEqualTo(6);
    assertThat(snapshot(other)).isEqualTo(snapshot);
    for (int length = 0; length < snapshot.length; length++) {
      byte[] cut = Arrays.copyOf(snapshot, length);
      assertThatThrownBy(() -> other.restore(new ByteArrayInputStream(cut)))
          .isInstanceOf(IOException.class);
    }
    assertThat(other.view().entries()).hasSize(2);
  }

  @Test
  void tokens_follow_the_clock_and_increase_even_if_it_stops_or_goes_back() {
    assertThat(give(5, 1_000_000)).isEqualTo(1_000_000);
    assertThat(give(6, 1_000_000)).isEqualTo(1_000_001);
    assertThat(give(7, 999_000)).isEqualTo(1_000_002);
    assertThat(give(8, -1)).isEqualTo(1_000_003);
    assertThat(give(9, Long.MAX_VALUE)).isEqualTo(1_000_004);
    assertThat(give(10, 2_000_000)).isEqualTo(2_000_000);
  }

  @Test
  void a_new_or_restored_table_gives_greater_tokens_than_the_table_it_replaces()
      throws IOException {
    give(5, 1_000_000);
    byte[] backup = snapshot(table);
    long last = give(6, 3_000_000);
    CoordinationTable fresh = new CoordinationTable();
    assertThat(give(fresh, 2, 3_000_500)).isGreaterThan(last);
    CoordinationTable old = new CoordinationTable();
    old.restore(new ByteArrayInputStream(backup));
    assertThat(give(old, 6, 3_000_500)).isGreaterThan(last);
  }

  /** JavaScript represents integers exactly only below 2^53. */
  @Test
  void tokens_fit_into_a_json_number_for_any_clock_value() {
    assertThat(give(5, CoordinationLimits.MAX_TIME_OF_DAY_MICROS)).isLessThan(1L << 53);
    assertThat(give(6, CoordinationLimits.MAX_TIME_OF_DAY_MICROS + 1)).isLessThan(1L << 53);
  }

  /** Assigns a new name and returns its token. */
  private long give(long index, long micros) {
    return give(table, index, micros);
  }

  private static long give(CoordinationTable table, long index, long micros) {
    Assign assign = new Assign("n" + index, 0, A, "", 0).proposedAt(micros);
    TableResult result = TableResult.fromBytes(table.apply(index, assign.toBytes()));
    assertThat(result.status()).isEqualTo(Status.DONE);
    return result.token();
  }

  /**
   * A log that version 1 of the table wrote. Each string has an entry's index, command and result.
   * In version 1, the tokens were log indexes.
   */
  private static final String[] LOG_OF_VERSION_1 = {
    "2 430104773a65011273696e676c65746f6e2f696e766f69636573001a70656b6b6f3a2f2f73686f704031302e302e"
        + "302e313a3235353188776655443322110000 410125075a100002",
    "3 43019f30cb19010a6c656173652f73686f70001a70656b6b6f3a2f2f73686f704031302e302e302e323a32353531"
        + "f9ffffffffffffff1273686f704031302e302e302e323a3235353180c8afa025 4101268431e20003",
    "5 4301e9feff12011273696e676c65746f6e2f696e766f69636573021a70656b6b6f3a2f2f73686f704031302e302e"
        + "302e323a32353531f9ffffffffffffff0000 4101ce6390c40005",
    "6 43014132a801020a6c656173652f73686f7003 4101d27761f10000",
    "7 4301443725e2011273696e676c65746f6e2f696e766f69636573021a70656b6b6f3a2f2f73686f704031302e302e"
        + "302e313a3235353188776655443322110000 4101b9fb32d70105",
    "300 4301a6885aff010a6c656173652f73686f70001a70656b6b6f3a2f2f73686f704031302e302e302e313a323535"
        + "3188776655443322111273686f704031302e302e302e313a3235353180c8afa025 4101126889d600ac02"
  };

  private static final String SNAPSHOT_OF_VERSION_1 =
      "54019159f867ad02020a6c656173652f73686f70ac021a70656b6b6f3a2f2f73686f704031302e302e302e313a32"
          + "35353188776655443322111273686f704031302e302e302e313a3235353180c8afa0251273696e676c6574"
          + "6f6e2f696e766f69636573051a70656b6b6f3a2f2f73686f704031302e302e302e323a32353531f9ffffff"
          + "ffffffff0000";

  @Test
  void a_version_1_log_replays_with_the_same_tokens_and_later_tokens_are_greater()
      throws IOException {
    HexFormat format = HexFormat.of();
    for (String line : LOG_OF_VERSION_1) {
      String[] parts = line.split(" ", 3);
      byte[] result = table.apply(Long.parseLong(parts[0]), format.parseHex(parts[1]));
      assertThat(format.formatHex(result)).isEqualTo(parts[2]);
    }
    CoordinationTable restored = new CoordinationTable();
    restored.restore(new ByteArrayInputStream(format.parseHex(SNAPSHOT_OF_VERSION_1)));
    assertThat(restored.view().entries()).containsExactlyElementsOf(table.view().entries());
    assertThat(restored.view().appliedIndex()).isEqualTo(301);
    assertThat(give(table, 302, 0)).isGreaterThan(300);
    assertThat(give(restored, 302, 0)).isGreaterThan(300);
    assertThat(give(table, 303, 1_767_225_600_000_000L)).isEqualTo(1_767_225_600_000_000L);
  }

  /** Commands are stored in logs, and snapshots in files, so their encoding must never change. */
  @Test
  void the_encoding_of_version_2_is_stable() throws IOException {
    assertThat(hex(new Assign("x", 300, A, "me", 1_000_000, 200).toBytes()))
        .isEqualTo(
            "4302"
                + "01"
                + "0178"
                + "ac02"
                + "0d70656b6b6f3a2f2f7340613a31"
                + "0807060504030201"
                + "026d65"
                + "c0843d"
                + "c801");
    assertThat(hex(new Remove("x", 300).toBytes())).isEqualTo("4302" + "02" + "0178ac02");
    assertThat(hex(table.apply(300, new Assign("x", 0, A, "me", 0).toBytes())))
        .isEqualTo("4101" + "00" + "ac02");
    assertThat(hex(snapshot(table)))
        .isEqualTo(
            "5402"
                + "ac02"
                + "ac02"
                + "01"
                + "0178"
                + "ac02"
                + "0d70656b6b6f3a2f2f7340613a31"
                + "0807060504030201"
                + "026d65"
                + "00");
  }

  @Test
  void invalid_names_owners_and_times_are_rejected() {
    for (String bad : new String[] {"", " ", "a b", "ü", "x".repeat(256), "\n"}) {
      assertThatThrownBy(() -> new Assign(bad, 0, A, "", 0))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("'!' to '~'");
    }
    assertThatThrownBy(() -> new Assign("x", 0, A, "", -1)).hasMessageContaining("a day");
    assertThatThrownBy(() -> CoordinationLimits.checkOwner("ü".repeat(257)))
        .hasMessageContaining("514");
  }

  private TableResult apply(long index, TableCommand command) {
    return TableResult.fromBytes(table.apply(index, command.toBytes()));
  }

  private static byte[] snapshot(CoordinationTable table) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    table.writeSnapshot(out);
    return out.toByteArray();
  }

  /** Formats a frame as hex, without its checksum. */
  private static String hex(byte[] frame) {
    HexFormat format = HexFormat.of();
    return format.formatHex(frame, 0, 2) + format.formatHex(frame, 6, frame.length);
  }
}

package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.B;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static io.pekkoraft.journal.machine.MachineUnderTest.value;
import static io.pekkoraft.journal.protocol.OperationResult.DONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation.AddPart;
import io.pekkoraft.journal.protocol.JournalOperation.Append;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteEvents;
import io.pekkoraft.journal.protocol.JournalOperation.DeleteSnapshots;
import io.pekkoraft.journal.protocol.JournalOperation.Open;
import io.pekkoraft.journal.protocol.JournalOperation.PutState;
import io.pekkoraft.journal.protocol.JournalOperation.SaveSnapshot;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.OperationResult.Code;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JournalMachineTest {
  private static final String ID = "cart|1";
  private static final PageQuery.Window EVERYTHING = new PageQuery.Window(0, Long.MAX_VALUE, 100);

  private final MachineUnderTest journal = new MachineUnderTest(2);

  private static Append write(long count, long follows, long... numbers) {
    return new Append(
        ID, count, true, follows, LongStream.of(numbers).mapToObj(n -> event(n, "t")).toList());
  }

  private static AddPart part(long count, int part) {
    return new AddPart(ID, count, part, (count + "." + part).getBytes(UTF_8));
  }

  private static SaveSnapshot save(long count, long sequenceNr, int part) {
    return new SaveSnapshot(ID, count, sequenceNr, sequenceNr, part, part(count, part).bytes());
  }

  private static OperationResult next(long value) {
    return new OperationResult(Code.CONTINUE, value);
  }

  private @Nullable String newestSnapshot() {
    return journal.snapshotOf(ID, SnapshotCriteria.ALL);
  }

  @Test
  void a_write_is_stored_only_if_it_follows_the_highest_sequence_number() {
    assertThat(journal.apply(A, write(1, 40, 41, 43))).isEqualTo(DONE);
    assertThat(journal.apply(A, write(2, 41, 42)).code()).isEqualTo(Code.CONFLICT);
    assertThat(journal.apply(A, write(3, 44, 45)).code()).isEqualTo(Code.CONFLICT);
    assertThat(journal.apply(A, write(4, 43, 44))).isEqualTo(DONE);
    assertThat(journal.numbersOf(ID)).containsExactly(41L, 43L, 44L);
  }

  @Test
  void a_write_is_refused_once_another_process_has_opened_the_id() {
    journal.applyAll(A, new Open(ID, 1), write(2, 0, 1));
    assertThat(journal.apply(B, new Open(ID, 1)).value()).isEqualTo(1);
    assertThat(journal.apply(A, write(3, 1, 2)).code()).isEqualTo(Code.FENCED);
    assertThat(journal.apply(B, write(2, 1, 2))).isEqualTo(DONE);
  }

  @Test
  void a_delayed_write_is_refused_if_the_same_process_has_reopened_the_id() {
    journal.applyAll(A, new Open(ID, 1), new Open(ID, 3), new Open(ID, 1));
    assertThat(journal.apply(A, write(2, 0, 1)).code()).isEqualTo(Code.FENCED);
    assertThat(journal.numbersOf(ID)).isEmpty();
  }

  @Test
  void a_repeated_write_succeeds_and_is_stored_once() {
    journal.applyAll(A, new Open(ID, 1), write(2, 0, 1, 2));
    journal.apply(B, new Open(ID, 1));
    assertThat(journal.apply(A, write(2, 0, 1, 2))).isEqualTo(DONE);
    assertThat(journal.apply(B, write(2, 0, 1, 2)).code()).isEqualTo(Code.CONFLICT);
    assertThat(journal.keyKinds()).isEqualTo("ceehiottyy");
  }

  @Test
  void an_entity_that_lost_events_in_a_restore_must_recover_before_it_writes() {
    journal.apply(A, new Open(ID, 1));
    journal.epochCount = 10;
    assertThat(journal.apply(A, write(11, 5, 6)).code()).isEqualTo(Code.CONFLICT);
    journal.apply(A, new Open(ID, 12));
    assertThat(journal.apply(A, write(13, 5, 6))).isEqualTo(DONE);
  }

  @Test
  void an_entity_from_before_a_restore_can_neither_save_snapshots_nor_delete_anything() {
    journal.applyAll(A, new Open(ID, 1), write(2, 0, 1, 2), save(3, 1, 0));
    journal.epochCount = 10;
    assertThat(
            journal.applyAll(
                A,
                part(11, 0),
                save(12, 7, 0),
                new DeleteSnapshots(ID, 13, SnapshotCriteria.exactly(1)),
                new DeleteEvents(ID, true, 2),
                new DeleteEvents(ID, false, 2)))
        .extracting(OperationResult::code)
        .containsOnly(Code.FENCED);
    assertThat(newestSnapshot()).isEqualTo("3.0");
    assertThat(journal.numbersOf(ID)).containsExactly(1L, 2L);

    journal.apply(B, new Open(ID, 20));
    assertThat(journal.apply(A, save(14, 2, 0)).code()).isEqualTo(Code.FENCED);
    journal.apply(A, new Open(ID, 15));
    assertThat(journal.applyAll(A, save(16, 2, 0), new DeleteEvents(ID, true, 2)))
        .containsOnly(DONE);
  }

  @Test
  void an_entity_from_before_a_restore_cannot_write_back_its_lost_durable_state() {
    journal.epochCount = 10;
    assertThat(journal.apply(A, new PutState(ID, 11, 8, value("lost"), "", 0)).code())
        .isEqualTo(Code.CONFLICT);
    assertThat(journal.apply(A, new PutState(ID, 12, 1, value("new"), "", 0))).isEqualTo(DONE);
  }

  @Test
  void without_fencing_a_snapshot_after_a_restore_needs_a_successful_write_first() {
    journal.epochCount = 10;
    assertThat(journal.apply(A, new Append(ID, 11, false, 7, List.of(event(8)))).code())
        .isEqualTo(Code.CONFLICT);
    assertThat(journal.apply(A, save(12, 7, 0)).code()).isEqualTo(Code.FENCED);
    assertThat(journal.applyAll(A, new Append(ID, 13, false, 0, List.of(event(1))), save(14, 1, 0)))
        .containsOnly(DONE);
  }

  @Test
  void a_fenced_writer_cannot_delete_the_events_that_the_new_owner_is_replaying() {
    journal.applyAll(A, new Open(ID, 1), write(2, 0, 1, 2));
    journal.apply(B, new Open(ID, 1));
    journal.apply(A, save(3, 2, 0));
    assertThat(journal.apply(A, new DeleteEvents(ID, true, 2)).code()).isEqualTo(Code.FENCED);
    assertThat(journal.numbersOf(ID)).containsExactly(1L, 2L);
    assertThat(journal.apply(B, new DeleteEvents(ID, true, 1))).isEqualTo(DONE);
    assertThat(journal.apply(A, new DeleteEvents(ID, false, 2))).isEqualTo(DONE);
  }

  @Test
  void stamps_after_a_restore_exceed_the_lost_ones_even_if_a_clock_was_once_far_ahead()
      throws IOException {
    for (long wrong : new long[] {TimeUnit.DAYS.toMicros(999), Long.MAX_VALUE}) {
      MachineUnderTest member = new MachineUnderTest(2);
      member.micros = wrong;
      member.apply(B, new Open("other", 1));
      member.micros = 1000;
      member.apply(A, write(1, 0, 1));
      byte[] backup = member.image();

      for (int restore = 1; restore <= 2; restore++) {
        member.micros += 1000;
        member.apply(A, write(9, member.apply(A, new Open(ID, 8)).value(), 3, 4, 5));
        long offset = member.page(new PageQuery.LastStamp(), FieldInput::getByte).last();

        member.machine.restore(new ByteArrayInputStream(backup));
        member.micros += 1000;
        member.epoch = 0;
        member.apply(A, new Open(ID, 2));
        member.epoch = 1L + restore;
        member.apply(A, write(3, 1, 2));
        assertThat(member.eventsOf(ID, 9).get(1).stamp()).isGreaterThan(offset);
      }
    }
  }

  @Test
  void new_epochs_cannot_make_the_stamps_overflow() {
    for (long n = 1; n <= 9; n++) {
      journal.epoch = n;
      journal.micros = Long.MAX_VALUE;
      journal.apply(A, write(n, n - 1, n));
      journal.micros = Long.MIN_VALUE;
      journal.applyAll(A);
    }
    assertThat(journal.eventsOf(ID, 9))
        .extracting(StampedEvent::stamp)
        .isSorted()
        .doesNotHaveDuplicates()
        .allMatch(stamp -> stamp > 0);
  }

  @Test
  void members_with_equal_results_and_different_stamps_have_different_hashes() {
    MachineUnderTest other = new MachineUnderTest(2);
    other.micros++;
    assertThat(other.apply(A, write(1, 0, 1))).isEqualTo(journal.apply(A, write(1, 0, 1)));
    assertThat(other.machine.hashOfState()).isNotEqualTo(journal.machine.hashOfState());
  }

  @Test
  void the_metadata_of_an_id_expires_only_if_the_id_has_no_events() {
    journal.applyAll(A, new Open(ID, 1), write(2, 0, 1));
    for (int i = 0; i < 20; i++) {
      journal.apply(A, new Open("unused" + i, 3 + i));
    }
    assertThat(journal.keyKinds()).isEqualTo("cehhhhhiooooty");
    assertThat(journal.apply(B, write(1, 1, 2)).code()).isEqualTo(Code.FENCED);
  }

  @Test
  void events_are_deleted_in_steps_and_leave_only_the_id_and_its_metadata() {
    journal.apply(A, write(1, 0, LongStream.rangeClosed(1, 10).toArray()));
    assertThat(journal.apply(A, new DeleteEvents(ID, true, Long.MAX_VALUE))).isEqualTo(next(10));
    assertThat(journal.numbersOf(ID)).hasSize(10);

    DeleteEvents all = new DeleteEvents(ID, true, 10);
    assertThat(journal.applyAll(A, all, all, all)).containsOnly(next(10));
    assertThat(journal.numbersOf(ID)).containsExactly(5L, 6L, 7L, 8L, 9L, 10L);
    assertThat(journal.apply(A, all)).isEqualTo(next(10));
    assertThat(journal.apply(A, all)).isEqualTo(DONE);
    assertThat(journal.keyKinds()).isEqualTo("chi");
    assertThat(journal.apply(B, new Open(ID, 1)).value()).isEqualTo(10);
  }

  @Test
  void a_page_is_limited_in_bytes_and_in_scanned_keys() {
    SerializedValue large = new SerializedValue(1, "", new byte[PageBuilder.BYTES / 2]);
    for (long n = 1; n <= 8; n++) {
      EntityEvent event = new EntityEvent(n, "w", "", large, null, List.of(), 0);
      journal.apply(A, new Append(ID, n, true, n - 1, List.of(event)));
    }
    int other = (Stamps.sliceOf(ID) + 1) % Stamps.SLICES;
    for (PageQuery query :
        List.of(
            new PageQuery.EventsOf(ID, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE),
            new PageQuery.EventsAfter(StampSelection.slices("cart", 0, 1023), EVERYTHING))) {
      assertThat(journal.page(query, StampedEvent::read).items()).hasSize(2);
    }
    JournalPage<StampedEvent> none =
        journal.page(
            new PageQuery.EventsAfter(StampSelection.slices("cart", other, other), EVERYTHING),
            StampedEvent::read);
    assertThat(none.items()).isEmpty();
    assertThat(none.atEnd()).isFalse();
    assertThat(none.next() + 1)
        .isEqualTo(journal.eventsOf(ID, 9).get(MachineUnderTest.SCANNED_KEYS).stamp());
  }

  @Test
  void stamps_increase_regardless_of_the_clocks() {
    long count = 0;
    for (long micros : new long[] {Long.MIN_VALUE, 5000, 0, Long.MAX_VALUE, Long.MAX_VALUE, 1}) {
      journal.micros = micros;
      journal.apply(A, write(count + 1, count, count + 1));
      count++;
    }
    long latest = Stamps.LATEST_MICROS;
    assertThat(journal.eventsOf(ID, 9))
        .extracting(event -> Stamps.micros(event.stamp()))
        .containsExactly(1L, 5001L, 5002L, latest + 1, latest + 2, latest + 3);
  }

  @Test
  void a_snapshot_is_replaced_only_when_the_last_new_part_arrives() {
    journal.apply(A, save(1, 5, 0));
    assertThat(journal.applyAll(A, part(2, 1), part(2, 0), part(2, 0), save(2, 5, 2), part(2, 1)))
        .containsExactly(next(0), next(1), next(1), next(1), next(2));
    assertThat(newestSnapshot()).isEqualTo("1.0");
    assertThat(journal.applyAll(A, save(2, 5, 2), save(2, 5, 2), part(2, 0), save(1, 5, 0)))
        .containsOnly(DONE);
    assertThat(newestSnapshot()).isEqualTo("2.0 2.1 2.2");
    assertThat(journal.keyKinds()).isEqualTo("cppprs");
  }

  @Test
  void
      the_parts_of_abandoned_uploads_are_removed_and_a_late_part_does_not_harm_a_stored_snapshot() {
    journal.applyAll(A, part(1, 0), save(1, 5, 1));
    journal.apply(B, save(9, 4, 0));
    journal.apply(A, part(1, 0));
    for (int part = 0; part < 20; part++) {
      journal.apply(A, part(2, part));
    }
    for (int count = 3; count < 300; count++) {
      journal.apply(A, part(count, 0));
    }
    journal.micros += UploadTable.EXPIRY_MICROS - 1;
    journal.apply(A, part(299, 1));
    journal.micros += 1;
    journal.applyAll(A);
    journal.applyAll(A);
    assertThat(journal.keyKinds()).isEqualTo("cppppprssu");
    assertThat(journal.apply(A, save(2, 6, 20))).isEqualTo(next(0));

    journal.micros += UploadTable.EXPIRY_MICROS;
    journal.applyAll(A);
    assertThat(journal.keyKinds()).isEqualTo("cppprss");
    assertThat(newestSnapshot()).isEqualTo("1.0 1.1");
  }

  @Test
  void snapshots_are_selected_and_deleted_by_number_and_time() {
    for (int n = 1; n <= 12; n++) {
      journal.apply(A, save(n, n, 0));
    }
    SnapshotCriteria early = new SnapshotCriteria(-1, Long.MAX_VALUE, 0, 2);
    assertThat(journal.snapshotOf(ID, early)).isEqualTo("2.0");
    assertThat(journal.snapshotOf(ID, SnapshotCriteria.exactly(7))).isEqualTo("7.0");
    assertThat(journal.snapshotOf(ID, SnapshotCriteria.exactly(-1))).isNull();

    List<Long> steps = new ArrayList<>();
    OperationResult result = next(Long.MAX_VALUE);
    while (!result.equals(DONE)) {
      steps.add(result.value());
      result =
          journal.apply(
              A, new DeleteSnapshots(ID, 13, new SnapshotCriteria(2, result.value(), 0, 11)));
    }
    assertThat(steps).containsExactly(Long.MAX_VALUE, 12L, 7L, 2L);
    assertThat(journal.keyKinds()).isEqualTo("cpprss");
    assertThat(journal.snapshotOf(ID, early)).isEqualTo("1.0");
    assertThat(newestSnapshot()).isEqualTo("12.0");
  }

  @Test
  void late_requests_neither_bring_a_snapshot_back_nor_delete_a_newer_one() {
    DeleteSnapshots fifth = new DeleteSnapshots(ID, 2, SnapshotCriteria.exactly(5));
    journal.applyAll(A, save(1, 5, 0), fifth, save(1, 5, 0));
    assertThat(newestSnapshot()).isNull();
    journal.applyAll(A, save(3, 5, 0), fifth);
    assertThat(newestSnapshot()).isEqualTo("3.0");
    journal.apply(B, save(1, 6, 0));
    journal.apply(A, new DeleteSnapshots(ID, 4, SnapshotCriteria.ALL));
    assertThat(newestSnapshot()).isEqualTo("1.0");
  }

  @Test
  void a_deleted_state_leaves_a_tombstone_with_its_tag_and_the_next_revision() {
    assertThat(journal.apply(A, new PutState(ID, 1, 0, null, "", 0))).isEqualTo(DONE);
    assertThat(journal.keyKinds()).isEqualTo("c");
    journal.apply(A, new PutState(ID, 2, 1, value("x"), "t", 0));
    assertThat(journal.apply(A, new PutState(ID, 3, 0, null, "", 0))).isEqualTo(next(2));
    assertThat(journal.apply(A, new PutState(ID, 3, 2, null, "", 8))).isEqualTo(DONE);

    PageQuery changes = new PageQuery.StatesAfter(StampSelection.tag("t"), EVERYTHING);
    assertThat(journal.page(changes, EntityState::read).items())
        .containsExactly(new EntityState(ID, Stamps.of(1002, Stamps.sliceOf(ID)), 2, null, "t", 8));
    assertThat(journal.apply(B, new PutState(ID, 1, 1, value("y"), "", 0)))
        .isEqualTo(new OperationResult(Code.CONFLICT, 2));
  }

  @Test
  void a_corrupted_command_never_throws_and_a_malformed_one_changes_nothing() throws IOException {
    byte[] valid =
        new JournalBatch(
                A,
                5,
                1,
                0,
                List.of(
                    new Open(ID, 1),
                    write(2, 0, 1, 2),
                    new DeleteEvents(ID, true, 1),
                    part(3, 0),
                    save(3, 1, 1),
                    new DeleteSnapshots(ID, 4, SnapshotCriteria.exactly(1)),
                    new PutState(ID, 5, 1, value("x"), "t", 0)))
            .encode();
    beginJournal();
    byte[] empty = journal.image();
    int malformed = 0;
    for (int at = 0; at < valid.length; at++) {
      assertThat(journal.machine.apply(1, Arrays.copyOf(valid, at)))
          .isEqualTo(OperationResult.malformed());
      for (int replacement : new int[] {0, 1, 0x7f, 0x80, 0xff}) {
        byte[] damaged = valid.clone();
        damaged[at] = (byte) replacement;
        if (OperationResult.decode(journal.machine.apply(1, damaged)) == null) {
          malformed++;
          assertThat(journal.image()).isEqualTo(empty);
        } else {
          journal.machine.apply(2, damaged);
          journal.machine.apply(3, valid);
          assertThat(journal.numbersOf(ID)).isSorted();
          journal.machine.rollback();
        }
      }
    }
    assertThat(malformed).isBetween(100, 4 * valid.length);
  }

  /**
   * Commits a valid first command, because a log that begins with a malformed command stops the
   * member.
   */
  private void beginJournal() throws IOException {
    journal.machine.apply(1, new JournalBatch(A, 1, 1, 0, List.of(new Open("other", 1))).encode());
    journal.machine.commit(new byte[1]);
  }

  /**
   * An application's group had the same name as the journal, and its log is still in the data
   * directory. If the journal's member ran on that log, it would discard the entries at its next
   * store commit.
   */
  @Test
  void the_log_of_another_group_with_the_same_name_stops_the_member() {
    assertThatThrownBy(() -> journal.machine.apply(1, new byte[] {'a', 'd', 'd'}))
        .hasMessageContaining("pekko-raft.journal.group");
  }

  @Test
  void a_small_command_cannot_store_a_huge_number_of_keys() throws IOException {
    beginJournal();
    EntityEvent tagged = event(1, Collections.nCopies(40_000, "").toArray(new String[0]));
    byte[] write = new Append("x".repeat(1024), 1, true, 0, List.of(tagged)).encode();
    assertThat(journal.machine.apply(1, JournalBatch.encode(A, 0, 0, 0, List.of(write))))
        .isEqualTo(OperationResult.malformed());
  }

  @Test
  void a_store_failure_is_thrown_and_a_half_applied_command_is_never_committed()
      throws IOException {
    OrderedStore real = MachineUnderTest.newStore();
    int[] putsLeft = {1};
    OrderedStore failing =
        (OrderedStore)
            Proxy.newProxyInstance(
                OrderedStore.class.getClassLoader(),
                new Class<?>[] {OrderedStore.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("put") && putsLeft[0]-- == 0) {
                    throw new IllegalArgumentException(
                        "a store failure with the same type as for a malformed command");
                  }
                  return method.invoke(real, arguments);
                });
    MachineUnderTest member = new MachineUnderTest(failing, 2);

    assertThatThrownBy(() -> member.apply(A, write(1, 0, 1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> member.machine.commit(new byte[1]))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> member.numbersOf(ID)).isInstanceOf(IllegalStateException.class);

    assertThat(member.machine.rollback()).isNull();
    member.apply(A, write(1, 0, 1));
    journal.apply(A, write(1, 0, 1));
    assertThat(member.image()).isEqualTo(journal.image());
  }

  @Test
  void a_truncated_or_too_new_raft_snapshot_is_refused() throws IOException {
    journal.apply(A, write(1, 0, 1));
    byte[] image = journal.image();
    for (int length = 0; length < image.length; length++) {
      InputStream cut = new ByteArrayInputStream(image, 0, length);
      assertThatThrownBy(() -> journal.machine.restore(cut)).isInstanceOf(IOException.class);
    }
    image[0] = 2;
    assertThatThrownBy(() -> journal.machine.restore(new ByteArrayInputStream(image)))
        .hasMessageContaining("unknown version 2");
  }
}

package io.pekkoraft.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.Member;
import io.pekkoraft.persistence.JournalRefusedException.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member must not start with a journal that is incomplete or belongs to another member. */
@Tag("slow")
class JournalRefusalTest extends JournalActorFixture {
  @Test
  void a_foreign_journal_is_refused_and_the_error_names_the_difference()
      throws InterruptedException {
    founded();
    GroupIdentity group = FOUNDED.group();
    Map<String, Founded> others =
        Map.of(
            "group shop/orders#4d, not shop/orders#4e",
            new Founded(
                new GroupIdentity("shop", "orders", 78),
                FOUNDED.node(),
                11,
                FOUNDED.configuration()),
            "node incarnation b, not c",
            new Founded(group, FOUNDED.node(), 12, FOUNDED.configuration()),
            "not {a=b}",
            new Founded(
                group,
                FOUNDED.node(),
                11,
                new Configuration(List.of(new Member(FOUNDED.node(), 11, "x")))));
    for (Map.Entry<String, Founded> other : others.entrySet()) {
      Opened opened = reopen(new JournalSettings(other.getValue(), true, "", ""));
      assertThat(opened.refusal(Reason.FOREIGN)).contains(other.getKey(), "data directory");
    }
    assertThat(disk.sequenceNrs()).containsExactly(1L);
  }

  @Test
  void a_journal_is_accepted_after_the_members_have_moved_to_other_addresses()
      throws InterruptedException {
    founded();
    List<Member> moved =
        FOUNDED.configuration().members().stream()
            .map(voter -> new Member(voter.id(), voter.incarnation(), "pekko://shop@10.9.9.9:1"))
            .toList();
    Founded expected = new Founded(FOUNDED.group(), FOUNDED.node(), 11, new Configuration(moved));

    assertThat(reopen(new JournalSettings(expected, false, "", "")).next())
        .isEqualTo(new RecoveredLog(FOUNDED, null, List.of(), false));
  }

  @Test
  void a_journal_with_a_missing_event_is_refused() throws InterruptedException {
    writeTen(founded());
    disk.lose(7);

    assertThat(reopen(true).refusal(Reason.DAMAGED))
        .contains("event 8 after 6; the events in between are missing");
  }

  @Test
  void a_journal_without_its_newest_event_is_refused() throws InterruptedException {
    writeTen(founded());
    disk.lose(11);

    assertThat(reopen(true).refusal(Reason.DAMAGED)).contains("only those up to 10 are there");
  }

  @Test
  void a_journal_that_lost_all_events_is_refused_instead_of_reinitialized()
      throws InterruptedException {
    writeTen(founded());
    for (long sequenceNr = 1; sequenceNr <= 11; sequenceNr++) {
      disk.lose(sequenceNr);
    }

    assertThat(reopen(true).refusal(Reason.DAMAGED)).contains("events up to 11 were written");
  }

  @Test
  void a_corrupt_event_fails_recovery_with_the_decoding_error() throws InterruptedException {
    writeTen(founded());
    disk.damage(5);

    assertThat(String.valueOf(reopen(true).next())).contains("MalformedBytesException");
  }

  @Test
  void a_missing_plugin_is_reported() throws InterruptedException {
    Opened opened = open(new JournalSettings(FOUNDED, true, "no-such-journal", ""));

    assertThat(String.valueOf(opened.next())).contains("no-such-journal");
    opened.awaitStopped();
  }
}

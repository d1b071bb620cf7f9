package io.pekkoraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Restoring or recovering a group creates a <em>successor</em>, which is a {@link GroupIdentity}
 * with a new incarnation. Tests that a later successor replaces an earlier one.
 */
class GroupSuccessorTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private final Random random = new Random(1);

  private GroupIdentity formed() {
    return new GroupIdentity("shop", "kv", random.nextLong());
  }

  private static void replaces(GroupIdentity later, GroupIdentity earlier) {
    assertThat(earlier.isReplacedBy(later)).as("%s replaces %s", later, earlier).isTrue();
    assertThat(later.isReplacedBy(earlier)).isFalse();
  }

  @Test
  void the_later_successor_wins_even_if_it_was_restored_from_an_older_backup() {
    for (int i = 0; i < 10_000; i++) {
      GroupIdentity formed = formed();
      Duration step = Duration.ofSeconds(1 + random.nextInt(1 << random.nextInt(26)));
      GroupIdentity first = formed.successor(NOW, true);
      GroupIdentity ofFirst = first.successor(NOW.plus(step), false);
      GroupIdentity ofFormed = formed.successor(NOW.plus(step.multipliedBy(2)), true);
      GroupIdentity ofFirstAgain = first.successor(NOW.plus(step.multipliedBy(3)), false);
      replaces(first, formed);
      replaces(ofFirst, first);
      replaces(ofFormed, ofFirst);
      replaces(ofFirstAgain, ofFormed);
      replaces(ofFirstAgain, formed);
    }
  }

  @Test
  void the_later_successor_wins_even_after_32_bit_timestamps_wrap_around_in_2038() {
    for (int i = 0; i < 1_000; i++) {
      GroupIdentity formed = formed();
      GroupIdentity before = formed.successor(Instant.parse("2038-01-01T00:00:00Z"), true);
      for (String time : new String[] {"2038-02-01T00:00:00Z", "2054-01-01T00:00:00Z"}) {
        GroupIdentity after = formed.successor(Instant.parse(time), true);
        replaces(after, before);
        replaces(after, formed);
      }
    }
  }

  @Test
  void a_successor_replaces_its_predecessor_even_if_the_clock_is_wrong() {
    for (int i = 0; i < 10_000; i++) {
      GroupIdentity formed = formed();
      GroupIdentity first = formed.successor(NOW, true);
      Instant wrong = NOW.minusSeconds(random.nextInt(1 << random.nextInt(31)));
      GroupIdentity second = first.successor(wrong, false);
      replaces(second, first);
      replaces(second, formed);
    }
  }

  /**
   * Earlier builds created a successor by adding a random number of at most 2^20 to the upper 32
   * bits of the incarnation.
   */
  @Test
  void a_successor_replaces_successors_created_by_older_builds() {
    for (int i = 0; i < 10_000; i++) {
      GroupIdentity formed = formed();
      long growth = (1L + random.nextInt(1 << 20)) << 32;
      GroupIdentity old = new GroupIdentity("shop", "kv", formed.incarnation() + growth);
      replaces(old, formed);
      replaces(formed.successor(NOW, true), old);
      replaces(old.successor(NOW, false), old);
    }
  }
}

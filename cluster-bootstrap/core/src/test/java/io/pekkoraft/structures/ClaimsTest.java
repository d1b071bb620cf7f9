package io.pekkoraft.structures;

import static io.pekkoraft.structures.Log.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Release;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules for locks in version 2 of the structures' state machine, and that version 1 keeps
 * its old rules.
 */
class ClaimsTest {
  private final Log log = new Log();

  private Answer acquire(String owner, int timeToLiveSeconds, int waitSeconds) {
    long second = SECOND.toNanos();
    return log.apply(
        0, new Acquire("lock", owner, 1, timeToLiveSeconds * second, waitSeconds * second, 0));
  }

  private Status status(String owner) {
    return log.ask(Query.Kind.LOCK, "lock", owner, 0).status();
  }

  @Test
  void a_request_with_a_different_number_of_permits_is_refused_while_the_lock_has_holders() {
    log.inVersion(2);
    log.acquire(1, "a", 1, Duration.ZERO);
    log.restart();
    Answer refused = log.acquire(2, "b", 3, SECOND);
    assertThat(refused.status()).isEqualTo(Status.REFUSED);
    assertThat(refused.reason()).contains("permits=1", "permits=3");
    log.release(1, "a");
    assertThat(log.acquire(2, "b", 3, SECOND).status()).isEqualTo(Status.HELD);
  }

  @Test
  void a_repeated_request_never_shortens_the_time_to_live_of_a_lock_or_the_time_to_wait_for_it() {
    log.inVersion(2);
    acquire("a", 60, 0);
    acquire("b", 60, 90);
    acquire("a", 1, 0);
    acquire("b", 1, 1);
    log.elapse(Duration.ofSeconds(59));
    assertThat(status("a")).isEqualTo(Status.HELD);
    log.elapse(Duration.ofSeconds(60));
    assertThat(status("b")).isEqualTo(Status.HELD);
  }

  @Test
  void version_1_uses_the_permits_and_the_time_to_live_of_the_latest_request() {
    acquire("a", 60, 0);
    acquire("a", 1, 0);
    assertThat(log.acquire(2, "b", 3, SECOND).status()).isEqualTo(Status.HELD);
    log.elapse(SECOND);
    assertThat(status("a")).isEqualTo(Status.FREE);
  }

  @Test
  void a_release_with_a_token_frees_that_grant_and_nothing_else() {
    log.inVersion(2);
    Release first = new Release("lock", "a", false, acquire("a", 60, 0).numbers().get(0));
    acquire("b", 60, 60);
    assertThat(log.apply(0, first).status()).isEqualTo(Status.DONE);
    acquire("a", 60, 60);
    assertThat(log.apply(0, first).status()).isEqualTo(Status.FREE);
    assertThat(status("a")).isEqualTo(Status.QUEUED);
    log.release(0, "b");
    assertThat(log.apply(0, first).status()).isEqualTo(Status.FREE);
    assertThat(status("a")).isEqualTo(Status.HELD);
  }

  /**
   * Members that run the library's first version do not know the command that frees a lock by its
   * token, and they may still apply the same log. All members must therefore refuse that command in
   * the same way.
   */
  @Test
  void version_1_refuses_a_release_with_a_token_as_an_unknown_command() {
    long token = acquire("a", 60, 0).numbers().get(0);
    assertThat(log.apply(0, new Release("lock", "a", false, token)))
        .isEqualTo(Answer.refused("no command has the type 5"));
    assertThat(status("a")).isEqualTo(Status.HELD);
  }

  /** The encoding is stored in logs and must not change. The patterns accept any checksum. */
  @Test
  void a_release_has_the_documented_bytes() {
    HexFormat hex = HexFormat.of();
    assertThat(hex.formatHex(Layout.command(new Release("l", "o", false))))
        .matches("4401.{8}04016c016f00");
    assertThat(hex.formatHex(Layout.command(new Release("l", "o", false, 9))))
        .matches("4401.{8}05016c016f0009");
  }
}

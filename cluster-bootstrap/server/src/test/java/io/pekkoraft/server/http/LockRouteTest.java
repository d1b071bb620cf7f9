package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests locks over HTTP when requests time out, are retried or arrive late. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LockRouteTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final Materializer materializer = Materializer.matFromSystem(kit.system());
  private OneNode node = new OneNode();
  private Curl curl = new Curl(node, materializer);

  @BeforeEach
  void begin() {
    node = new OneNode();
    curl = new Curl(node, materializer);
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
  }

  private String acquire(String owner) {
    return curl.type("curl -X POST '/locks/l?ttl=60s&owner=" + owner + "'")
        .replaceFirst("(?s).*\"token\":([0-9]+).*", "$1");
  }

  /**
   * When a waiting request times out, the node must not propose a command to remove it from the
   * lock's queue. Such a command could arrive late and revoke a later grant to the same owner.
   */
  @Test
  void a_queued_request_expires_without_a_further_command_in_the_log() {
    acquire("ann");
    CompletableFuture<HttpResponse> bob =
        curl.ask("curl -X POST '/locks/l?owner=bob&ttl=60s&wait=1ms'");
    curl.type("curl /locks/l  # \"waiting\":1");
    node.elapse(Duration.ofMillis(1));
    assertThat(curl.begin(bob.join())).contains("\"outcome\":\"Held\"", "ann");
    assertThat(node.index)
        .as("the log has only the record of the epoch, the two requests and one timer entry")
        .isEqualTo(4);
    curl.type("curl /locks/l  # \"waiting\":0");
  }

  @Test
  void an_owner_that_asks_again_in_time_keeps_its_place_in_the_queue() {
    acquire("ann");
    String bob = "curl -X POST '/locks/l?owner=bob&ttl=60s&wait=1ms&queue=15s'";
    curl.type(bob + "  # \"outcome\":\"Held\"");
    curl.type("curl -X POST '/locks/l?owner=cem&ttl=60s&queue=50s'  # \"outcome\":\"Held\"");
    node.elapse(Duration.ofSeconds(10));
    curl.type(bob + "  # \"outcome\":\"Held\"");
    node.elapse(Duration.ofSeconds(10));

    curl.type("curl -X DELETE '/locks/l?owner=ann'");

    curl.type(bob + "  # \"token\":");
    node.elapse(Duration.ofSeconds(30));
    curl.type("curl /locks/l  # \"waiting\":0");
  }

  @Test
  void a_refused_request_does_not_dequeue_another_request_of_the_same_owner() {
    acquire("ann");
    CompletableFuture<HttpResponse> patient =
        curl.ask("curl -X POST '/locks/l?owner=bob&ttl=60s&wait=20s'");
    curl.type("curl /locks/l  # \"waiting\":1");
    curl.type("curl -X POST '/locks/l?owner=bob&ttl=60s'  # \"outcome\":\"Held\"");
    curl.type("curl /locks/l  # \"waiting\":1");
    curl.type("curl -X DELETE '/locks/l?owner=ann'");
    assertThat(curl.begin(patient.join())).contains("\"token\":");
  }

  @Test
  void a_waiter_gets_an_unknown_outcome_if_its_node_cannot_read_the_queue() {
    acquire("ann");
    CompletableFuture<HttpResponse> bob =
        curl.ask("curl -X POST '/locks/l?owner=bob&ttl=60s&wait=20s'");
    curl.type("curl /locks/l  # \"waiting\":1");
    OneNode failing = node;
    synchronized (failing) {
      node.refusal = new Outcome.MemberFailed("the disk has failed");
      node.elapse(Duration.ofSeconds(20));
    }
    assertThat(curl.begin(bob.join())).contains("\"outcome\":\"Indeterminate\"");
  }

  /**
   * The client measures the lock's time to live from the moment of its retry, so the retry has to
   * renew the lock.
   */
  @Test
  void a_retry_with_the_same_idempotency_key_gets_the_same_token_and_renews_the_lock() {
    String request = "curl -H 'Idempotency-Key: k' -X POST '/locks/l?owner=ann&ttl=60s'";
    String first = curl.type(request);
    node.elapse(Duration.ofSeconds(40));
    awaitNextMillisecond();
    assertThat(curl.type(request)).isEqualTo(first);
    node.elapse(Duration.ofSeconds(40));
    curl.type("curl /locks/l  # \"owner\":\"ann\"");

    curl.type("curl -X DELETE '/locks/l?owner=ann'");
    curl.type(request + "  # \"outcome\":\"Rejected\"");
    curl.type("curl /locks/l  # \"owners\":[]");
  }

  @Test
  void a_retry_with_the_same_idempotency_key_goes_on_waiting_in_the_queue() {
    acquire("ann");
    String request = "curl -H 'Idempotency-Key: k' -X POST '/locks/l?owner=bob&ttl=60s&wait=20s'";
    CompletableFuture<HttpResponse> first = curl.ask(request);
    curl.type("curl /locks/l  # \"waiting\":1");
    awaitNextMillisecond();
    CompletableFuture<HttpResponse> retry = curl.ask(request);
    curl.type("curl -X DELETE '/locks/l?owner=ann'");
    assertThat(curl.begin(retry.join())).contains("\"token\":").isEqualTo(curl.begin(first.join()));
  }

  @Test
  void a_retry_of_a_refused_request_is_refused_even_if_the_lock_is_now_free() {
    acquire("ann");
    String request = "curl -H 'Idempotency-Key: k' -X POST '/locks/l?owner=bob&ttl=60s'  # Held";
    String first = curl.type(request);
    curl.type("curl -X DELETE '/locks/l?owner=ann'");
    awaitNextMillisecond();
    assertThat(curl.type(request)).isEqualTo(first);
  }

  @Test
  void a_reused_idempotency_key_gets_neither_a_later_grant_nor_another_lock() {
    String request = "curl -H 'Idempotency-Key: k' -X POST '/locks/l?owner=ann&ttl=60s'";
    curl.type(request);
    curl.type("curl -X DELETE '/locks/l?owner=ann'");
    acquire("ann");
    awaitNextMillisecond();
    curl.type(request + "  # has been released or has expired");
    curl.type("curl -X POST '/locks/other?owner=ann&ttl=60s'");
    curl.type(request.replace("/l?", "/other?") + "  # another command");
  }

  @Test
  void tokens_of_requests_with_an_idempotency_key_keep_growing_after_a_restore() {
    long before = Long.parseLong(acquire("ann"));
    awaitNextMillisecond();
    node.structures().clear();
    node.epoch = 2;
    String answer = curl.type("curl -H 'Idempotency-Key: k' -X POST '/locks/l?owner=bob&ttl=60s'");
    assertThat(Long.parseLong(answer.replaceFirst(".*\"token\":([0-9]+).*", "$1")))
        .isGreaterThan(before);
  }

  @Test
  void a_new_epoch_grants_no_lock_until_the_longest_time_to_live_has_passed() {
    curl.type("curl -X POST '/locks/long?owner=ann&ttl=90s'  # 200");
    curl.type("curl -X DELETE '/locks/long?owner=ann'  # 204");
    node.epoch = 2;
    String request = "curl -X POST '/locks/l?owner=bob&ttl=10s'";

    curl.type(request + "  # may still rely on");
    node.elapse(Duration.ofSeconds(89));
    curl.type(request + "  # 409");
    node.elapse(Duration.ofSeconds(1));
    curl.type(request + "  # 200");
  }

  @Test
  void a_new_epoch_waits_for_at_most_five_minutes() {
    curl.type("curl -X POST '/locks/long?owner=ann&ttl=9999m'  # 200");
    node.epoch = 2;
    String request = "curl -X POST '/locks/l?owner=bob&ttl=10s'";

    curl.type(request + "  # may still rely on");
    node.elapse(Duration.ofSeconds(299));
    curl.type(request + "  # 409");
    node.elapse(Duration.ofSeconds(1));
    curl.type(request + "  # 200");
  }

  @Test
  void a_restored_group_that_knows_of_no_lock_waits_once_for_the_time_to_live_of_the_request() {
    node.term = GroupIdentity.TERMS + 1;
    String request = "curl -X POST '/locks/l?owner=bob&ttl=10s'";

    curl.type(request + "  # may still rely on");
    node.elapse(Duration.ofSeconds(10));
    curl.type(request + "  # 200");
    curl.type("curl -X POST '/locks/long?owner=ann&ttl=90s'  # 200");
  }

  @Test
  void an_operator_can_end_the_wait_of_a_new_epoch() {
    curl.type("curl -X POST '/locks/long?owner=ann&ttl=9999m'  # 200");
    node.epoch = 2;
    String request = "curl -X POST '/locks/l?owner=bob&ttl=10s'";
    curl.type(request + "  # 'locks-wait' of the map 'pekko-raft'");

    curl.type("curl -X DELETE /map/pekko-raft/locks-wait  # 204");

    curl.type(request + "  # 200");
  }

  @Test
  void a_release_by_token_accepts_an_idempotency_key_only_once_all_members_are_upgraded() {
    String release = "curl -H 'Idempotency-Key: k' -X DELETE '/locks/l?owner=ann&token=";
    release += acquire("ann") + "'";
    curl.type(release + "  # takes no Idempotency-Key until all members are upgraded");
    node.state.useVersion(2);
    curl.type(release + "  # 204");
    curl.type(release + "  # 204");
  }

  /**
   * Waits for the wall clock to advance. A retry must produce the same command as the first
   * attempt, and the wait makes the test fail if commands contain a timestamp.
   */
  private static void awaitNextMillisecond() {
    long now = System.currentTimeMillis();
    Waiting.await("the next millisecond").until(() -> System.currentTimeMillis() != now);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void a_late_release_with_an_old_token_does_not_free_a_lock_that_its_owner_has_acquired_again(
      int version) {
    node.state.useVersion(version);
    String release = "curl -X DELETE '/locks/l?owner=ann&token=" + acquire("ann") + "'";
    curl.type(release + "  # 204");
    String second = acquire("ann");
    curl.type(release + "  # \"outcome\":\"NotMet\"");
    curl.type("curl -X DELETE '/locks/l?owner=bob&token=" + second + "'  # 412");
    curl.type("curl /locks/l  # \"token\":" + second);
    curl.type("curl -X DELETE '/locks/l?owner=ann&token=0'  # 400");
    curl.type("curl -X DELETE '/locks/l?owner=ann&token='  # 400");
    curl.type("curl -X DELETE '/locks/l?owner=ann&token=" + Long.MAX_VALUE + "'  # 400");
  }

  @Test
  void the_newest_version_refuses_to_acquire_a_held_lock_with_a_different_number_of_permits() {
    node.state.useVersion(node.state.newestVersion());
    acquire("ann");
    curl.type("curl -X POST '/locks/l?owner=bob&ttl=60s&permits=3'  # is held with permits=1");
  }
}

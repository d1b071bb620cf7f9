package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Explanation.Change;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests {@code why()}, which explains a member's state to an operator. */
class WhyTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final FullStackCluster cluster = FullStackCluster.of(3, 1, RegisterMachine::new);

  private Explanation why(String member) {
    CompletableFuture<Explanation> answer = cluster.group(member).why().toCompletableFuture();
    cluster.await("an answer", SECOND, answer::isDone);
    return answer.join();
  }

  private void propose(String member) {
    var unused = cluster.group(member).propose(new byte[] {1}, Duration.ofMinutes(1));
  }

  @Test
  void a_new_leader_reports_the_lag_of_the_unreachable_old_leader_as_unknown() {
    String old = cluster.awaitLeader();
    cluster.commit(new byte[] {1}, SECOND);
    cluster.isolate(old);
    cluster.elapse(SECOND.multipliedBy(5));
    assertThat(why(cluster.awaitLeader()).members())
        .filteredOn(line -> line.startsWith(old + " "))
        .singleElement()
        .asString()
        .endsWith(", and its lag is unknown");
  }

  @Test
  void the_leader_explains_lagging_followers_and_pending_requests() {
    String leader = cluster.awaitLeader();
    String lost = cluster.others(leader).get(0);
    String slow = cluster.others(leader).get(1);
    cluster.commit(new byte[] {1}, SECOND);
    Explanation well = why(leader);
    assertThat(well.summary()).startsWith(leader + " leads term ").doesNotContain(":");
    assertThat(well.requests()).isEmpty();

    cluster.isolate(lost);
    cluster.elapse(SECOND.multipliedBy(3));
    propose(leader);
    cluster.elapse(SECOND);
    assertThat(why(leader).members())
        .contains(slow + " has all of the log")
        .anySatisfy(line ->
            assertThat(line).matches(lost + " has not answered for [34]\\.. s, and lacks 1 entry"));

    cluster.isolate(slow);
    propose(leader);
    cluster.elapse(Duration.ofMillis(100));
    assertThat(why(leader).requests())
        .singleElement()
        .satisfies(line ->
            assertThat(line)
                .startsWith("a command has waited 0.1 s for a majority to have entry ")
                .contains(lost, slow)
                .doesNotContain(", " + leader));
  }

  @Test
  void a_member_without_a_leader_lists_the_refused_votes_and_their_reasons() {
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    cluster.elapse(SECOND);
    cluster.cut(follower, leader);
    cluster.elapse(SECOND.multipliedBy(5));
    Explanation cutOff = why(follower);
    assertThat(cutOff.summary()).startsWith(follower + " knows no leader in term ");
    assertThat(cutOff.votes())
        .anySatisfy(refused -> {
          assertThat(refused.times()).isGreaterThan(2);
          assertThat(refused.ago()).isLessThan(SECOND.multipliedBy(2));
          assertThat(refused.what())
              .contains(" would not vote for " + follower + ": ", " has heard a leader");
        });
    assertThat(cutOff.changes())
        .extracting(Change::what)
        .anySatisfy(what -> assertThat(what).startsWith("FOLLOWER -> PRE_CANDIDATE in term "));
  }
}

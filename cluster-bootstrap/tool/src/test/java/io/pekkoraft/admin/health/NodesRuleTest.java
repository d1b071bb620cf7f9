package io.pekkoraft.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Condition;
import io.pekkoraft.cluster.remote.RemoteAnswer.Peer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The nodes a and b run members, and node d is only a client. */
class NodesRuleTest {
  private static final Peer A = new Peer("shop@a:1", "a", true, false);
  private static final Peer B = new Peer("shop@b:1", "b", true, false);
  private static final Peer D = new Peer("shop@d:1", "", true, false);

  private final Map<String, RemoteAnswer> answers = new TreeMap<>();
  private final Map<String, String> errors = new TreeMap<>();

  private void works(Peer node, Peer... peers) {
    answers.put(node.address(), new Condition("shop", node.id(), "", "", List.of(peers)));
  }

  private void lacksLease(Peer node, Peer... peers) {
    answers.put(
        node.address(), new Condition("shop", node.id(), "no lease", "no lease", List.of(peers)));
  }

  private static Peer unreachable(Peer node) {
    return new Peer(node.address(), node.id(), true, true);
  }

  private NodesHealth judge() {
    return new NodesRule("shop", answers, errors).judge();
  }

  private String headline() {
    return judge().verdict().map(HealthVerdict::headline).orElse("");
  }

  @Test
  void a_misconfigured_node_of_the_cluster_is_named_even_if_it_has_another_cluster_name() {
    works(A, A, D);
    answers.put(D.address(), new Condition("shpo", "", "no lease", "no lease", List.of(A, D)));
    assertThat(headline()).isEqualTo("Entities cannot work on d:1");
  }

  @Test
  void nodes_with_the_same_problem_are_named_together() {
    lacksLease(A, A, B);
    lacksLease(B, A, B);
    works(D, D);
    assertThat(headline()).isEqualTo("Entities cannot work on a, b");
    assertThat(judge().problems()).singleElement().asString().contains("[a, b]");
  }

  @Test
  void a_dead_member_fails_the_check_only_until_the_cluster_has_removed_it() {
    works(A, A, unreachable(B));
    assertThat(headline()).isEqualTo("Entities cannot work on b");

    works(A, A, new Peer(B.address(), "b", false, false));
    assertThat(headline()).isEmpty();
    assertThat(judge().problems()).singleElement().asString().contains("[b]", "Start it again");
  }

  @Test
  void only_the_node_that_is_cut_off_is_named_and_not_the_nodes_that_it_cannot_reach() {
    works(A, A, unreachable(B));
    lacksLease(B, unreachable(A), B);
    assertThat(headline()).isEqualTo("Entities cannot work on b");
  }

  @Test
  void a_starting_node_or_a_node_without_the_library_does_not_fail_the_check() {
    works(A, A, B, D);
    answers.put(B.address(), new RemoteAnswer.Groups(List.of(), ""));
    assertThat(headline()).isEmpty();
  }

  @Test
  void a_node_that_cannot_be_asked_is_shown_with_the_error() {
    works(A, A, B);
    errors.put(B.address(), "another version");
    assertThat(headline()).isEqualTo("Not ready: b");
    assertThat(judge().problems()).singleElement().asString().contains("another version");
  }
}

package io.pekkoraft.cluster.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownMembersTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");
  private static final NodeId C = NodeId.of("c");

  private final Introduction self = of(A, 1, 10, "a:1");
  private final KnownMembers known = new KnownMembers(self, Set.of(A, B, C), false);

  private static Introduction of(NodeId node, long incarnation, long bootId, String address) {
    return new Introduction("shop", node, incarnation, bootId, "pekko://s@" + address, false);
  }

  @Test
  void a_member_confirms_its_address_by_introducing_itself() {
    Introduction b = of(B, 2, 20, "b:1");
    assertThat(known.hear(b)).isEqualTo(new IntroductionResult.Member(b));
    assertThat(known.hear(b)).isEqualTo(new IntroductionResult.Nothing());
    assertThat(known.complete()).isFalse();
    known.hear(of(C, 3, 30, "c:1"));
    assertThat(known.complete()).isTrue();
  }

  @Test
  void a_known_process_is_kept_while_it_answers_and_replaced_when_it_is_silent() {
    Introduction b = of(B, 2, 20, "b:1");
    Introduction other = of(B, 9, 90, "b:9");
    known.hear(b);
    assertThat(known.hear(other)).isEqualTo(new IntroductionResult.Disputed(other, b));
    assertThat(known.settle(b)).isEqualTo(other);
    assertThat(known.replace(B)).isNull();

    Introduction moved = of(B, 2, 21, "b:2");
    assertThat(known.hear(moved)).isEqualTo(new IntroductionResult.Disputed(moved, b));
    assertThat(known.replace(B)).isEqualTo(moved);
    assertThat(known.hear(moved)).isEqualTo(new IntroductionResult.Nothing());
  }

  @Test
  void a_process_that_restarts_at_the_same_address_is_accepted_at_once() {
    known.hear(of(B, 2, 20, "b:1"));
    Introduction again = of(B, 2, 21, "b:1");
    assertThat(known.hear(again)).isEqualTo(new IntroductionResult.Member(again));
  }

  @Test
  void an_admitted_node_is_accepted_even_if_it_is_not_listed() {
    Introduction d = of(NodeId.of("d"), 4, 40, "d:1");
    assertThat(known.hear(d)).isInstanceOf(IntroductionResult.Stranger.class);
    known.admit(NodeId.of("d"), 4);
    assertThat(known.hear(d)).isEqualTo(new IntroductionResult.Member(d));
  }

  @Test
  void a_joining_node_accepts_unlisted_nodes_until_it_knows_a_group() {
    KnownMembers joining = new KnownMembers(self, Set.of(A), true);
    assertThat(joining.complete()).isFalse();
    Introduction b = of(B, 2, 20, "b:1");
    assertThat(joining.hear(b)).isEqualTo(new IntroductionResult.Member(b));
    assertThat(joining.complete()).isTrue();
    joining.admit(B, 2);
    assertThat(joining.hear(of(C, 3, 30, "c:1"))).isInstanceOf(IntroductionResult.Stranger.class);
  }

  @Test
  void a_member_is_accepted_only_with_the_data_directory_that_its_group_admitted() {
    known.hear(of(B, 9, 90, "b:9"));
    known.admit(B, 2);
    assertThat(known.complete()).isFalse();
    assertThat(known.hear(of(B, 9, 90, "b:9")))
        .isInstanceOfSatisfying(
            IntroductionResult.Stranger.class,
            stranger -> assertThat(stranger.why()).contains("another data directory"));
    Introduction b = of(B, 2, 20, "b:1");
    assertThat(known.hear(b)).isEqualTo(new IntroductionResult.Member(b));
  }

  @Test
  void a_member_that_rejoined_a_group_with_a_new_incarnation_is_recognized_by_its_data_directory() {
    known.admit(B, Incarnation.another(2, 0x1234_5678_0000_0009L));
    Introduction b = of(B, 2, 20, "b:1");
    assertThat(known.hear(b)).isEqualTo(new IntroductionResult.Member(b));
  }

  @Test
  void another_process_with_the_same_id_is_a_duplicate_but_the_node_itself_is_not() {
    assertThat(known.hear(self)).isEqualTo(new IntroductionResult.Nothing());
    Introduction copy = of(A, 1, 11, "x:1");
    assertThat(known.hear(copy)).isEqualTo(new IntroductionResult.DuplicateProcess(copy));
    Introduction other = of(A, 5, 11, "x:1");
    assertThat(known.hear(other)).isEqualTo(new IntroductionResult.DuplicateProcess(other));
  }

  @Test
  void clients_unlisted_nodes_and_other_clusters_are_not_accepted_as_members() {
    assertThat(known.hear(new Introduction("shop", null, 0, 5, "pekko://s@x:1", true)))
        .isEqualTo(new IntroductionResult.Nothing());
    assertThat(known.hear(of(NodeId.of("x"), 4, 40, "x:1")))
        .isInstanceOfSatisfying(
            IntroductionResult.Stranger.class,
            stranger -> assertThat(stranger.why()).contains("pekko-raft.node.members"));
    assertThat(known.hear(new Introduction("mall", B, 4, 40, "pekko://s@x:1", true)))
        .isInstanceOfSatisfying(
            IntroductionResult.Stranger.class,
            stranger -> assertThat(stranger.why()).contains("pekko-raft.node.cluster"));
  }
}

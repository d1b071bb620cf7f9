package io.pekkoraft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigurationTest {

  /**
   * Gives each voter a value from 0 to 4, in every combination, and checks the highest value that a
   * majority has reached.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  void the_majority_value_matches_a_naive_count(int size) {
    Configuration group = group(size);
    int ways = (int) Math.pow(5, size);
    for (int way = 0; way < ways; way++) {
      long[] values = digits(way, size);
      long reached = group.reachedByMajority(voter -> values[place(voter)]);
      if (reached != naive(values)) {
        assertThat(reached).as("%s", values).isEqualTo(naive(values));
      }
    }
  }

  private static Configuration group(int voters) {
    return new Configuration(
        IntStream.range(0, voters).mapToObj(i -> new Member(NodeId.of("n" + i), 1, "")).toList());
  }

  private static long[] digits(int way, int size) {
    long[] values = new long[size];
    for (int i = 0; i < size; i++) {
      values[i] = way % 5;
      way /= 5;
    }
    return values;
  }

  private static int place(NodeId voter) {
    return Integer.parseInt(voter.value().substring(1));
  }

  /** Returns the highest value that more than half of the voters have reached. */
  private static long naive(long[] values) {
    for (long candidate = 4; ; candidate--) {
      int count = 0;
      for (long value : values) {
        count += value >= candidate ? 1 : 0;
      }
      if (2 * count > values.length) {
        return candidate;
      }
    }
  }

  @Test
  void only_voters_count() {
    Configuration group = group(3);
    Set<NodeId> ids = new HashSet<>(Set.of(NodeId.of("n0"), NodeId.of("stranger")));
    assertThat(group.isMajority(ids::contains)).isFalse();
    ids.add(NodeId.of("n1"));
    assertThat(group.isMajority(ids::contains)).isTrue();
  }

  @Test
  void half_is_not_a_majority() {
    assertThat(group(2).isMajority(voter -> place(voter) < 1)).isFalse();
    assertThat(group(4).isMajority(voter -> place(voter) < 2)).isFalse();
    assertThat(group(4).isMajority(voter -> place(voter) < 3)).isTrue();
    assertThat(group(1).isMajority(voter -> place(voter) < 1)).isTrue();
  }

  @Test
  void the_majority_value_can_be_negative() {
    long[] times = {-300, -100, -200};
    assertThat(group(3).reachedByMajority(voter -> times[place(voter)])).isEqualTo(-200);
  }

  @Test
  void a_joint_configuration_needs_both_majorities() { // Raft 6
    Configuration joint =
        new Configuration(
            members(0, 1, 2), members(2, 3, 4), members(3, 5)); // n3 changes from voter to learner
    assertThat(joint.isMajority(id -> place(id) < 2)).isFalse();
    assertThat(joint.isMajority(id -> place(id) > 2)).isFalse();
    assertThat(joint.isMajority(id -> place(id) > 0 && place(id) < 4)).isTrue();
    assertThat(joint.reachedByMajority(id -> place(id) == 5 ? 0 : place(id))).isEqualTo(1);
    assertThat(joint.others(NodeId.of("n0"))).hasSize(5);
    assertThat(joint.settled()).isEqualTo(new Configuration(members(0, 1, 2), members(3, 5)));
  }

  @Test
  void invalid_configurations_are_rejected() {
    refuses(() -> new Configuration(List.of()));
    refuses(() -> new Configuration(members(1, 1)));
    refuses(() -> new Configuration(members(1, 2), members(2)));
    refuses(() ->
        new Configuration(members(1), List.of(new Member(NodeId.of("n1"), 2, "")), List.of()));
  }

  private static void refuses(ThrowingCallable made) {
    assertThatThrownBy(made).isInstanceOf(IllegalArgumentException.class);
  }

  private static List<Member> members(int... places) {
    return IntStream.of(places).mapToObj(i -> new Member(NodeId.of("n" + i), 1, "")).toList();
  }

  @Test
  void members_can_be_promoted_demoted_and_removed() {
    Member one = new Member(NodeId.of("n1"), 1, "");
    Member newcomer = new Member(NodeId.of("x"), 7, "");
    Configuration group = group(3).withLearner(one).withVoter(newcomer);
    assertThat(group.describe()).isEqualTo("n0, n1 (learns), n2, x");
    assertThat(group.withVoter(one).without(newcomer.id())).isEqualTo(group(3));
    assertThat(group(3).jointWith(group(2)).describe()).isEqualTo("n0, n1, n2 (leaves)");
    assertThatThrownBy(() -> group(1).without(NodeId.of("n0")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void witnesses_must_be_fewer_than_full_voters() {
    Member x = new Member(NodeId.of("x"), 1, "", true);
    Member y = new Member(NodeId.of("y"), 1, "", true);
    assertThat(group(2).withVoter(x).tooManyWitnesses()).isEmpty();
    assertThat(group(3).withVoter(x).withVoter(y).tooManyWitnesses()).isEmpty();
    assertThat(group(1).withLearner(x).tooManyWitnesses()).isEmpty();

    assertThat(group(1).withVoter(x).tooManyWitnesses()).contains("[n0, x]", "1 is a witness");
    assertThat(group(2).withVoter(x).withVoter(y).tooManyWitnesses()).contains("2 are witnesses");
    assertThat(new Configuration(List.of(x)).tooManyWitnesses()).isNotEmpty();
  }

  @Test
  void a_witness_cannot_become_a_full_member() {
    Member witness = new Member(NodeId.of("x"), 1, "", true);
    Configuration group = group(2).withLearner(witness).withVoter(witness);
    assertThat(group.withAddresses(member -> "there").isWitness(witness.id())).isTrue();
    assertThat(group.describe()).isEqualTo("n0, n1, x (witness)");

    Member full = new Member(witness.id(), 1, "");
    assertThat(group.isSameAs(group.withVoter(full))).isFalse();
    refuses(() -> group.jointWith(group.withVoter(full)));
  }
}

package io.pekkoraft.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.MembershipRule.Append;
import io.pekkoraft.rules.MembershipRule.Changed;
import io.pekkoraft.rules.MembershipRule.Refuse;
import io.pekkoraft.rules.MembershipRule.ReplacedMember;
import io.pekkoraft.rules.MembershipRule.Verdict;
import io.pekkoraft.rules.MembershipRule.Wait;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the steps of a membership change (Raft 6), and the reasons to refuse one. */
class MembershipRuleTest {
  private static ReplacedMember gone(NodeId id) {
    return ReplacedMember.GONE;
  }

  private static boolean all(NodeId id) {
    return true;
  }

  private static List<Member> members(String names) {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < names.length(); i++) {
      String name = names.substring(i, i + 1);
      members.add(new Member(NodeId.of(name), 1, "pekko://" + name));
    }
    return members;
  }

  private static Configuration voters(String names) {
    return new Configuration(members(names));
  }

  /** Returns a leader that has committed an entry in term 2. */
  private static NodeState leader(Configuration members) {
    NodeState leader = new NodeState(members);
    leader.apply(new RaftEvent.TermAdvanced(2));
    append(leader, LogEntry.Kind.NO_OP, new byte[0]);
    return leader;
  }

  private static void append(NodeState leader, LogEntry.Kind kind, byte[] payload) {
    leader.apply(
        new RaftEvent.EntriesAppended(
            List.of(
                LogEntry.following(
                    leader.log().lastHash(),
                    leader.log().lastIndex() + 1,
                    leader.term(),
                    kind,
                    payload))));
    leader.commitTo(leader.log().lastIndex());
  }

  private static void put(NodeState leader, Configuration next) {
    append(leader, LogEntry.Kind.CONFIGURATION, ConfigurationEntry.toPayload(next));
  }

  private static Verdict decide(NodeState leader, Configuration wanted) {
    return MembershipRule.decide(
        leader,
        leader.configuration(),
        wanted,
        MembershipRuleTest::all,
        MembershipRuleTest::all,
        MembershipRuleTest::gone);
  }

  /** Runs a change to its end, committing each step, and returns the configurations. */
  private static List<Configuration> change(NodeState leader, Configuration wanted) {
    Configuration expected = leader.configuration();
    List<Configuration> steps = new ArrayList<>();
    while (true) {
      @Nullable Configuration next = MembershipRule.unfinished(leader);
      if (next == null) {
        Verdict verdict =
            MembershipRule.decide(
                leader,
                expected,
                wanted,
                MembershipRuleTest::all,
                MembershipRuleTest::all,
                MembershipRuleTest::gone);
        if (verdict instanceof Changed) {
          return steps;
        }
        next = ((Append) verdict).next();
      }
      steps.add(next);
      put(leader, next);
    }
  }

  @Test
  void a_new_voter_is_first_a_learner_and_then_part_of_a_joint_configuration() {
    assertThat(change(leader(voters("abc")), voters("bcd")))
        .containsExactly(
            new Configuration(members("abc"), members("d")),
            new Configuration(members("bcd"), members("abc"), List.of()),
            voters("bcd"));
  }

  @Test
  void learners_are_added_and_removed_in_one_step() {
    NodeState leader = leader(voters("abc"));
    Configuration wanted = new Configuration(members("abc"), members("de"));
    assertThat(change(leader, wanted)).containsExactly(wanted);
    assertThat(change(leader, voters("abc"))).containsExactly(voters("abc"));
  }

  @Test
  void one_large_change_and_several_small_ones_give_the_same_configuration() {
    Random random = new Random(7);
    for (int i = 0; i < 300; i++) {
      List<Member> all = new ArrayList<>(members("abcdefg"));
      Collections.shuffle(all, random);
      int voters = 1 + random.nextInt(5);
      Configuration wanted =
          new Configuration(
              all.subList(0, voters), all.subList(voters, voters + random.nextInt(8 - voters)));
      NodeState atOnce = leader(voters("abc"));
      change(atOnce, wanted);
      NodeState one = leader(voters("abc"));
      for (Member voter : wanted.voters()) {
        List<Member> more = new ArrayList<>(one.configuration().voters());
        if (!more.contains(voter)) {
          more.add(voter);
          change(one, new Configuration(more));
        }
      }
      change(one, wanted);
      assertThat(one.configuration()).isEqualTo(atOnce.configuration()).isEqualTo(wanted);
    }
  }

  // --- changes that are refused or have to wait

  private static void refuses(Refusal why, Verdict verdict) {
    assertThat(verdict)
        .isInstanceOfSatisfying(Refuse.class, refusal -> assertThat(refusal.why()).isEqualTo(why));
  }

  private static void waits(Refusal why, Verdict verdict) {
    assertThat(verdict)
        .isInstanceOfSatisfying(Wait.class, wait -> assertThat(wait.why()).isEqualTo(why));
  }

  @Test
  void a_change_from_an_outdated_configuration_is_refused() {
    refuses(
        Refusal.OTHER_MEMBERS,
        MembershipRule.decide(
            leader(voters("abc")),
            voters("abd"),
            voters("ab"),
            MembershipRuleTest::all,
            MembershipRuleTest::all,
            MembershipRuleTest::gone));
  }

  @Test
  void a_second_change_is_refused_during_a_joint_configuration() {
    NodeState leader = leader(voters("abc"));
    put(leader, new Configuration(members("abd"), members("abc"), List.of()));
    refuses(
        Refusal.CHANGE_UNDER_WAY,
        MembershipRule.decide(
            leader,
            voters("abc"),
            voters("ab"),
            MembershipRuleTest::all,
            MembershipRuleTest::all,
            MembershipRuleTest::gone));
    assertThat(MembershipRule.unfinished(leader)).isEqualTo(voters("abd"));
  }

  @Test
  void a_change_waits_until_the_leader_has_committed_an_entry_of_its_term() { // Ongaro 2015
    NodeState leader = leader(voters("abc"));
    leader.apply(new RaftEvent.TermAdvanced(3));
    waits(Refusal.NEW_LEADER, decide(leader, voters("ab")));
    put(leader, new Configuration(members("ab"), members("abc"), List.of()));
    leader.apply(new RaftEvent.TermAdvanced(4));
    assertThat(MembershipRule.unfinished(leader)).isNull();
  }

  @Test
  void a_change_waits_unless_a_majority_of_the_remaining_voters_answers() {
    NodeState leader = leader(voters("abcde"));
    Predicate<NodeId> answers = id -> "abc".contains(id.value());
    Configuration present = leader.configuration();
    assertThat(
            MembershipRule.decide(
                leader,
                present,
                voters("abcd"),
                MembershipRuleTest::all,
                answers,
                MembershipRuleTest::gone))
        .isInstanceOf(Append.class);
    waits(
        Refusal.NO_LIVE_MAJORITY,
        MembershipRule.decide(
            leader,
            present,
            voters("ade"),
            MembershipRuleTest::all,
            answers,
            MembershipRuleTest::gone));
  }

  @Test
  void a_new_member_becomes_a_voter_only_when_it_has_caught_up() {
    NodeState leader = leader(voters("abc"));
    change(leader, new Configuration(members("abc"), members("d")));
    waits(
        Refusal.NOT_CAUGHT_UP,
        MembershipRule.decide(
            leader,
            leader.configuration(),
            voters("abcd"),
            id -> false,
            MembershipRuleTest::all,
            MembershipRuleTest::gone));
  }

  // --- a new member with the id of an existing one

  private static final Member NEW_C = new Member(NodeId.of("c"), 2, "pekko://c");

  private static Verdict replaceC(
      NodeState leader, Predicate<NodeId> answers, ReplacedMember known) {
    Configuration present = leader.configuration();
    return MembershipRule.decide(
        leader,
        present,
        present.withVoter(NEW_C),
        MembershipRuleTest::all,
        answers,
        id -> id.equals(NEW_C.id()) ? known : ReplacedMember.RUNS);
  }

  @Test
  void a_member_that_lost_its_disk_is_removed_before_the_new_one_is_admitted() {
    assertThat(change(leader(voters("abc")), voters("abc").withVoter(NEW_C)))
        .containsExactly(
            new Configuration(members("ab"), members("abc"), List.of()),
            voters("ab"),
            new Configuration(members("ab"), List.of(NEW_C)),
            new Configuration(voters("ab").withVoter(NEW_C).voters(), members("ab"), List.of()),
            voters("ab").withVoter(NEW_C));
  }

  @Test
  void a_learner_that_lost_its_disk_returns_as_the_same_kind_of_learner() {
    Configuration present = voters("ab").withLearner(members("c").get(0).onlyLearning(true));
    Configuration same = voters("ab").withLearner(NEW_C.onlyLearning(true));
    assertThat(change(leader(present), same)).containsExactly(same);
    assertThat(change(leader(present), voters("ab").withVoter(NEW_C)))
        .startsWith(same)
        .endsWith(voters("ab").withVoter(NEW_C));
  }

  @Test
  void a_running_member_is_not_replaced() {
    NodeState leader = leader(voters("abc"));
    refuses(Refusal.STILL_RUNS, replaceC(leader, MembershipRuleTest::all, ReplacedMember.RUNS));
    waits(
        Refusal.CHANGE_UNDER_WAY,
        replaceC(leader, MembershipRuleTest::all, ReplacedMember.NOT_KNOWN_YET));
  }

  @Test
  void a_replacement_waits_without_a_live_majority() {
    waits(
        Refusal.NO_LIVE_MAJORITY,
        replaceC(leader(voters("abc")), id -> "a".contains(id.value()), ReplacedMember.GONE));
    waits(
        Refusal.NO_LIVE_MAJORITY,
        replaceC(leader(voters("ac")), id -> "a".contains(id.value()), ReplacedMember.GONE));
  }

  @Test
  void a_change_is_refused_if_witnesses_alone_would_form_a_majority_during_it() {
    List<Member> voters = new ArrayList<>(members("abc"));
    voters.add(new Member(NodeId.of("v"), 1, "pekko://v", true));
    voters.add(new Member(NodeId.of("w"), 1, "pekko://w", true));
    Configuration present = new Configuration(voters);
    Member newB = new Member(NodeId.of("b"), 2, "pekko://b");
    assertThat(decide(leader(present), present.withVoter(NEW_C))).isInstanceOf(Append.class);
    Configuration both = present.without(newB.id()).without(NEW_C.id());
    refuses(Refusal.IMPOSSIBLE, decide(leader(present), both.withVoter(newB).withVoter(NEW_C)));
  }

  @Test
  void a_joint_configuration_cannot_be_requested() {
    refuses(
        Refusal.IMPOSSIBLE,
        decide(leader(voters("abc")), new Configuration(members("ab"), members("abc"), List.of())));
  }
}

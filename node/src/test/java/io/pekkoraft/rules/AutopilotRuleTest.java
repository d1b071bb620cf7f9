package io.pekkoraft.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.AutopilotRule.Change;
import io.pekkoraft.rules.AutopilotRule.Decision;
import io.pekkoraft.rules.AutopilotRule.HandOver;
import io.pekkoraft.rules.AutopilotRule.Seen;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the decisions of the autopilot, which replaces or removes lost members and moves the
 * leadership to preferred members. In the tables, {@code abc+d} means the voters a, b and c with
 * the learner d. Member {@code a} is the leader, and {@code W} is a witness. Unless a row says
 * otherwise, each member has been <em>stable</em> (reachable and caught up) for an hour.
 */
class AutopilotRuleTest {
  private static final long SECOND = 1_000_000_000;
  private static final Seen HEALTHY = new Seen(0, 3600 * SECOND, 0, false);

  /**
   * Parses the leader's observations of the members. {@code c-600} means that c has been silent for
   * 600 s, and {@code c=5} that it has been stable for 5 s. {@code c*2} means that c was given the
   * leadership twice, and {@code c!} that it gave the leadership away.
   */
  private static Map<NodeId, Seen> seen(String text) {
    Map<NodeId, Seen> seen = new HashMap<>();
    for (String word : text.split(" ", -1)) {
      String rest = word.substring(1);
      long number = rest.length() < 2 ? 0 : Long.parseLong(rest.substring(1));
      seen.put(
          NodeId.of(word.substring(0, 1)),
          switch (rest.charAt(0)) {
            case '-' -> new Seen(number * SECOND, 0, 0, false);
            case '=' -> new Seen(0, number * SECOND, 0, false);
            case '*' -> new Seen(0, 60 * SECOND, (int) number, false);
            default -> new Seen(0, 3600 * SECOND, 0, true);
          });
    }
    return seen;
  }

  private static Configuration configuration(String text) {
    String[] parts = text.split("\\+", -1);
    return new Configuration(members(parts[0]), members(parts.length > 1 ? parts[1] : ""));
  }

  private static List<Member> members(String names) {
    return names
        .chars()
        .mapToObj(c -> Character.toString(c))
        .map(AutopilotRuleTest::member)
        .toList();
  }

  private static Member member(String name) {
    return new Member(NodeId.of(name), 1, "pekko://" + name, name.equals("W"));
  }

  private static void assertDecision(
      AutopilotSettings settings,
      String members,
      @Nullable String seen,
      String wanted,
      String why) {
    Map<NodeId, Seen> known = seen == null ? Map.of() : seen(seen);
    Configuration present = configuration(members);
    Decision decision =
        AutopilotRule.decide(
            settings, NodeId.of("a"), present, id -> known.getOrDefault(id, HEALTHY));
    String decided =
        decision instanceof Change change
            ? name(change.wanted())
            : decision instanceof HandOver handOver ? "to " + handOver.to() : "-";
    assertThat(decided).as("%s", decision).isEqualTo(wanted);
    if (why.isEmpty()) {
      assertThat(decision).isNull();
    } else {
      assertThat(decision).isNotNull().extracting(Decision::reason).isEqualTo(why);
    }
  }

  private static String name(Configuration members) {
    assertThat(members.isJoint()).isFalse();
    return names(members.voters())
        + (members.learners().isEmpty() ? "" : "+" + names(members.learners()));
  }

  private static String names(List<Member> members) {
    return String.join("", members.stream().map(member -> member.id().value()).toList());
  }

  private static @Nullable Duration after(String text) {
    return text.equals("off") ? null : Duration.ofSeconds(Long.parseLong(text));
  }

  @ParameterizedTest(name = "{3} with {4}, replace {0}, remove {1}, voters {2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "off | off  | 3 | abc+d   | c-9999           | -      | ''",
        "600 | off  | 3 | abc+d   |                  | -      | ''",
        "600 | off  | 3 | abc+d   | c-599            | -      | ''",
        "600 | off  | 3 | abc+d   | c-600            | abd+c  | c has not answered for 600 s: d, a"
            + " standby, votes in its place; the replaced member becomes a learner",
        "600 | off  | 3 | abc+de  | c-600 d=60 e=90  | abe+cd | c has not answered for 600 s: e, a"
            + " standby, votes in its place; the replaced member becomes a learner",
        "600 | off  | 3 | abcde+f | c-600 d-600      | abdef+c | c has not answered for 600 s: f, a"
            + " standby, votes in its place; the replaced member becomes a learner",
        "600 | off  | 3 | abc     | c-600            | -      | 'c has not answered for 600 s, but"
            + " remains a member: there is no standby that answers and has caught up'",
        "600 | off  | 3 | abc+d   | c-600 d-1        | -      | 'c has not answered for 600 s, but"
            + " remains a member: there is no standby that answers and has caught up'",
        "600 | off  | 3 | abc+d   | c-600 d=9        | -      | 'c has not answered for 600 s, but"
            + " remains a member: there is no standby that answers and has caught up'",
        "600 | off  | 3 | abd+c   | c-9999           | -      | ''",
        "off | 600  | 3 | abcd    | c-600            | abd    | c has not answered for 600 s: it is"
            + " removed",
        "600 | off  | 3 | abc+W   | c-600            | -      | 'c has not answered for 600 s, but"
            + " remains a member: there is no standby, other than a witness, that answers and has"
            + " caught up'",
        "600 | off  | 3 | abW+d   | W-600            | abd+W  | W has not answered for 600 s: d, a"
            + " standby, votes in its place; the replaced member becomes a learner",
        "off | 600  | 3 | abc     | c-600            | -      | 'c has not answered for 600 s, but"
            + " remains a member: 3 voters are wanted'",
        "off | 600  | 2 | abc     | c-600            | ab     | c has not answered for 600 s: it is"
            + " removed",
        "off | 600  | 3 | abc+d   | d-600            | abc    | d has not answered for 600 s: it is"
            + " removed",
        "off | 600  | 3 | abcd+e  | c-600 e-600      | abd+e  | c has not answered for 600 s: it is"
            + " removed",
        "60  | 600  | 3 | abc+d   | c-600            | abd+c  | c has not answered for 60 s: d, a"
            + " standby, votes in its place; the replaced member becomes a learner",
        "60  | 600  | 3 | abc     | c-600            | -      | 'c has not answered for 60 s, but"
            + " remains a member: there is no standby that answers and has caught up, and 3 voters"
            + " are wanted'",
        "60  | 600  | 3 | abcd    | c-600            | abd    | c has not answered for 600 s: it is"
            + " removed",
        "600 | off  | 3 | abcde+f | c-600 d-1 e-1    | -      | 'c has not answered for 600 s: f, a"
            + " standby, votes in its place; the replaced member becomes a learner, but only when"
            + " more of the other voters answer'",
        "off | 600  | 1 | abc     | b-600 c-1        | -      | 'b has not answered for 600 s: it"
            + " is removed, but only when more of the other voters answer'",
      })
  void a_lost_member_is_replaced_or_removed(
      String replace,
      String remove,
      int voters,
      String members,
      @Nullable String seen,
      String wanted,
      String why) {
    AutopilotSettings settings =
        new AutopilotSettings(
            after(replace),
            after(remove),
            voters,
            Duration.ofSeconds(10),
            List.of(),
            Duration.ofSeconds(30),
            false);
    assertDecision(settings, members, seen, wanted, why);
  }

  @ParameterizedTest(name = "{0} preferred in {1} with {2}")
  @CsvSource(
      delimiter = '|',
      value = {
        "a  | abc   |           | -    | ''",
        "ab | abc   |           | -    | ''",
        "b  | abc   |           | to b | 'b is preferred and stable, so it will lead'",
        "cb | abc   |           | to c | 'c is preferred and stable, so it will lead'",
        "cb | abc   | c-1       | to b | 'b is preferred and stable, so it will lead'",
        "ca | abc   | c-1       | -    | 'c is preferred, but does not answer'",
        "b  | abc   | b=29      | -    | 'b is preferred, but must first stay reachable and caught"
            + " up for 30 s without interruption'",
        "b  | abc   | b=30      | to b | 'b is preferred and stable, so it will lead'",
        "b  | abc   | b*1       | to b | 'b is preferred and stable, so it will lead'",
        "b  | abc   | b*2       | -    | 'b is preferred, but must first stay reachable and caught"
            + " up for 120 s without interruption'",
        "b  | abc   | b*99      | -    | 'b is preferred, but must first stay reachable and caught"
            + " up for 1920 s without interruption'",
        "b  | abc   | b!        | -    | 'b is preferred, but has given the leadership away: it"
            + " will lead again after it restarts'",
        "W  | abW   |           | -    | 'W is preferred, but is a witness'",
        "d  | abc+d |           | -    | 'd is preferred, but does not vote'",
        "x  | abc   |           | -    | 'x is preferred, but does not vote'",
        "xc | abc   | c-1       | -    | 'x is preferred, but does not vote; c is preferred, but"
            + " does not answer'",
      })
  void a_preferred_member_leads_once_it_is_stable(
      String preferred, String members, @Nullable String seen, String wanted, String why) {
    AutopilotSettings settings =
        new AutopilotSettings(
            null,
            null,
            3,
            Duration.ZERO,
            members(preferred).stream().map(Member::id).toList(),
            Duration.ofSeconds(30),
            false);
    assertDecision(settings, members, seen, wanted, why);
  }

  @Test
  void a_new_member_becomes_a_standby_if_there_are_enough_voters() {
    AutopilotSettings replaces =
        new AutopilotSettings(
            Duration.ofSeconds(60), null, 3, Duration.ZERO, List.of(), Duration.ZERO, false);
    NodeId newcomer = NodeId.of("d");
    assertThat(AutopilotRule.standsBy(replaces, configuration("abc"), newcomer)).isTrue();
    assertThat(AutopilotRule.standsBy(replaces, configuration("ab+d"), newcomer)).isFalse();
    assertThat(AutopilotRule.standsBy(replaces, configuration("abd"), newcomer))
        .as("a voter that returns with a new disk")
        .isFalse();
    assertThat(AutopilotRule.standsBy(AutopilotSettings.OFF, configuration("abc"), newcomer))
        .isFalse();
  }

  @Test
  void a_lost_voter_keeps_its_vote_unless_a_standby_may_take_its_place() {
    AutopilotSettings replaces =
        new AutopilotSettings(
            Duration.ofSeconds(60), null, 3, Duration.ZERO, List.of(), Duration.ZERO, false);
    NodeId lost = NodeId.of("c");
    assertThat(AutopilotRule.keepsVote(replaces, configuration("abc+d"), lost)).isFalse();
    assertThat(AutopilotRule.keepsVote(replaces, configuration("abcd"), lost)).isTrue();
    assertThat(AutopilotRule.keepsVote(replaces, configuration("abde+c"), lost)).isFalse();
    assertThat(AutopilotRule.keepsVote(AutopilotSettings.OFF, configuration("abc"), lost)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ab+W  | W=60  | W",
        "ab+Wc | c=5   | c",
        "ab+Wc | c=0   |",
        "ab+Wc | c-59  |",
        "ab+Wc | c-60  | W",
      })
  void a_full_member_is_promoted_in_preference_to_a_witness(
      String members, String seen, @Nullable String promoted) {
    AutopilotSettings replaces =
        new AutopilotSettings(
            Duration.ofSeconds(60), null, 3, Duration.ZERO, List.of(), Duration.ZERO, false);
    Configuration present = configuration(members);
    Decision decision =
        VoterCountRule.decide(
            replaces,
            NodeId.of("a"),
            present,
            id -> seen(seen).getOrDefault(id, HEALTHY),
            60 * SECOND);
    assertThat(decision instanceof Change change ? change.wanted() : present)
        .isEqualTo(promoted == null ? present : present.withVoter(member(promoted)));
  }

  @Test
  void a_lost_member_is_replaced_before_the_leadership_moves_to_a_preferred_member() {
    AutopilotSettings settings =
        new AutopilotSettings(
            Duration.ofSeconds(60),
            null,
            3,
            Duration.ZERO,
            List.of(NodeId.of("b")),
            Duration.ofSeconds(1),
            false);
    Map<NodeId, Seen> seen = seen("c-60");
    Configuration present = configuration("abc+d");
    Decision first =
        AutopilotRule.decide(
            settings, NodeId.of("a"), present, id -> seen.getOrDefault(id, HEALTHY));
    assertThat(first).isInstanceOf(Change.class);
    Configuration joint = present.jointWith(((Change) Objects.requireNonNull(first)).wanted());
    assertThat(
            AutopilotRule.decide(
                settings, NodeId.of("a"), joint, id -> seen.getOrDefault(id, HEALTHY)))
        .isNull();
  }

  @Test
  void the_replace_after_setting_is_rejected_below_its_minimum() {
    AutopilotSettings hasty =
        new AutopilotSettings(
            Duration.ofSeconds(4), null, 3, Duration.ZERO, List.of(), Duration.ZERO, false);
    assertThatThrownBy(() -> hasty.requireLongerThan(Duration.ofSeconds(5)))
        .hasMessageContaining("autopilot.replace-after is 4000 ms");
  }
}

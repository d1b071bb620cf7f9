package io.pekkoraft.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Explanation.Change;
import io.pekkoraft.api.Explanation.Queue;
import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Condition;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the encoding of administration requests and replies. */
class AdminCodecTest {
  private static final NodeId A = NodeId.of("a");
  private static final Member FIRST = new Member(A, 7, "pekko://shop@h:1");
  private static final Configuration ONE = new Configuration(List.of(FIRST));
  private static final Configuration TWO =
      new Configuration(
          List.of(FIRST),
          List.of(FIRST, new Member(NodeId.of("b"), 8, "pekko://shop@h:2")),
          List.of());
  private static final Duration SOON = Duration.ofSeconds(5);

  static final List<RemoteQuestion> QUESTIONS =
      List.of(
          new RemoteQuestion.Groups(),
          new RemoteQuestion.Status("stock"),
          new RemoteQuestion.Change("stock", ONE, TWO, SOON),
          new RemoteQuestion.Transfer("stock", A, SOON),
          new RemoteQuestion.Transfer("stock", null, SOON),
          new RemoteQuestion.Why("stock"));

  static final List<RemoteQuestion> FORMING_QUESTIONS =
      List.of(
          new RemoteQuestion.Founding(List.of("orders", "stock"), Map.of("stock", ONE)),
          new RemoteQuestion.Init(List.of("stock"), SOON));

  static final List<RemoteAnswer> FORMING_ANSWERS =
      List.of(
          new RemoteAnswer.Founding(
              "shop",
              A,
              true,
              Map.of(
                  "stock",
                  new RemoteAnswer.Founder(7, RemoteAnswer.Founder.Stage.WAITS, "a backup")),
              null),
          new RemoteAnswer.Init(
              List.of("a", "b"), List.of("stock"), List.of("b is silent"), List.of("a backup")));

  static final List<RemoteQuestion> BACKUP_QUESTIONS =
      List.of(
          new RemoteQuestion.Inventory(),
          new RemoteQuestion.Backup(RemoteQuestion.Backup.Step.READ, -3, 2, "stock", 4096, 512));

  static final List<RemoteAnswer> BACKUP_ANSWERS =
      List.of(
          new RemoteAnswer.Inventory(
              A,
              List.of("journal"),
              List.of("pekko://shop@h:1"),
              List.of(
                  new RemoteAnswer.Replica(
                      new GroupIdentity("shop", "journal", -7), 2, 9, true, true, "an import")),
              List.of("stock")),
          new RemoteAnswer.Backup(9, new Bytes(new byte[] {1, 2}), "a failure"));

  static final RemoteAnswer CONDITION =
      new RemoteAnswer.Condition(
          "shop",
          "a",
          "it lags",
          "it is paused",
          List.of(new RemoteAnswer.Peer("pekko://shop@h:1", "b", true, false)));

  private static final RaftStatus STATUS =
      new RaftStatus(
          new GroupIdentity("shop", "stock", 5),
          A,
          RaftStatus.Role.FOLLOWER,
          3,
          null,
          10,
          9,
          11,
          12,
          2,
          1,
          TWO,
          "nobody speaks");

  static final List<RemoteAnswer> ANSWERS =
      List.of(
          new RemoteAnswer.Groups(List.of("orders", "stock"), "coordination"),
          new RemoteAnswer.Status(
              new RaftStatus(
                  new GroupIdentity("shop", "stock", 5),
                  A,
                  RaftStatus.Role.LEADER,
                  3,
                  A,
                  10,
                  9,
                  11,
                  12,
                  2,
                  1,
                  TWO,
                  "für Menschen",
                  new StoppedApplying(9, -4, "no code for it", "start another one"),
                  List.of(new MemberProgress(A, false, 4, 5, 3, 6, Duration.ofMillis(8))),
                  "b is gone",
                  true,
                  Duration.ofMillis(70),
                  2,
                  Set.of())),
          new RemoteAnswer.Why(
              new Explanation(
                  STATUS,
                  List.of("b lacks 4 entries"),
                  List.of("a read waits", "a command waits"),
                  List.of(new Queue("log", 3, 4)),
                  List.of(new Change(Duration.ofMillis(70), 3, "b did not vote for a")),
                  List.of(new Change(Duration.ZERO, 1, "c leads")))),
          new RemoteAnswer.Changed(new MembershipOutcome.Changed(12, ONE)),
          new RemoteAnswer.Changed(
              new MembershipOutcome.Refused(Refusal.NOT_CAUGHT_UP, "b lacks 4")),
          new RemoteAnswer.Changed(new MembershipOutcome.Unknown("the leader died")),
          new RemoteAnswer.Transferred(new TransferOutcome.Transferred(A, 4)),
          new RemoteAnswer.Transferred(new TransferOutcome.NotLeader(null)),
          new RemoteAnswer.Transferred(new TransferOutcome.Refused("it leads already")),
          new RemoteAnswer.Transferred(new TransferOutcome.Aborted("too slow")));

  @Test
  void questions_and_answers_survive_a_round_trip() {
    for (RemoteQuestion question : QUESTIONS) {
      assertThat(AdminCodec.question(AdminCodec.of(question))).isEqualTo(question);
    }
    for (RemoteAnswer answer : ANSWERS) {
      assertThat(AdminCodec.answer(AdminCodec.of(answer))).isEqualTo(answer);
    }
    AdminMessageSerializer serializer = new AdminMessageSerializer();
    AdminMessage sent =
        new AdminMessage("pekko://shop@h:1", -3, 2, true, AdminCodec.of(QUESTIONS.get(2)));
    assertThat(serializer.fromBinary(serializer.toBinary(sent), serializer.manifest(sent)))
        .isEqualTo(sent);
    assertThat(serializer.identifier()).isEqualTo(1_746_203_927);
  }

  @ParameterizedTest
  @CsvSource({
    "CONTRADICTED, 'Until it has the results on which a majority agrees, it neither leads'",
    "STATE_UNWRITABLE, 'no snapshot can be written, so the log is filling up'",
    "EFFECTS_WAIT, 'effects wait to be carried out: 3, the oldest for 2 min'"
  })
  void release_0_6_0_sends_and_gets_a_condition_as_a_phrase(Condition condition, String released) {
    RaftStatus status = withoutField(STATUS.withReason(released));

    assertThat(status.conditions()).containsExactly(condition);
    assertThat(withoutField(status).reason()).isEqualTo(released);
    assertThat(withoutField(status.withReason("other words")).conditions())
        .containsExactly(condition);
  }

  @Test
  void a_reason_that_quotes_the_phrase_of_a_condition_does_not_set_it() {
    RaftStatus quoting = STATUS.withReason("the handler threw 'no snapshot can be written'");

    assertThat(received(quoting)).isEqualTo(quoting);
    assertThat(explained(quoting)).isEqualTo(quoting);
  }

  @Test
  void the_conditions_survive_when_a_long_reason_is_cut() {
    RaftStatus status =
        withoutField(
                STATUS.withReason(
                    "on which a majority agrees; no snapshot can be written; effects wait to be"
                        + " carried out"))
            .withReason("long ".repeat(1000));

    assertThat(received(status).conditions()).containsExactlyInAnyOrder(Condition.values());
    assertThat(explained(status).conditions()).containsExactlyInAnyOrder(Condition.values());
  }

  @Test
  void a_condition_of_a_later_release_is_ignored() {
    byte[] encoded = AdminCodec.of(new RemoteAnswer.Status(STATUS)).array();
    encoded[encoded.length - 1] = 0b100_0010;

    assertThat(((RemoteAnswer.Status) AdminCodec.answer(new Bytes(encoded))).status().conditions())
        .containsExactly(Condition.STATE_UNWRITABLE);
  }

  /** Sends a status without its last field, the conditions, as 0.6.0 writes and reads it. */
  private static RaftStatus withoutField(RaftStatus sent) {
    byte[] encoded = AdminCodec.of(new RemoteAnswer.Status(sent)).array();
    Bytes shorter = new Bytes(Arrays.copyOf(encoded, encoded.length - 1));
    return ((RemoteAnswer.Status) AdminCodec.answer(shorter)).status();
  }

  private static RaftStatus explained(RaftStatus sent) {
    Explanation why = new Explanation(sent, List.of(), List.of(), List.of(), List.of(), List.of());
    RemoteAnswer answer = AdminCodec.answer(AdminCodec.of(new RemoteAnswer.Why(why)));
    return ((RemoteAnswer.Why) answer).explanation().status();
  }

  private static RaftStatus received(RaftStatus sent) {
    RemoteAnswer answer = AdminCodec.answer(AdminCodec.of(new RemoteAnswer.Status(sent)));
    return ((RemoteAnswer.Status) answer).status();
  }

  @Test
  void messages_for_forming_a_group_survive_a_round_trip_and_corruption_is_handled() {
    SplittableRandom random = new SplittableRandom(1);
    for (RemoteQuestion question : FORMING_QUESTIONS) {
      assertThat(AdminCodec.question(AdminCodec.of(question))).isEqualTo(question);
      mutate(AdminCodec.of(question), AdminCodec::question, random);
    }
    for (RemoteAnswer answer : FORMING_ANSWERS) {
      assertThat(AdminCodec.answer(AdminCodec.of(answer))).isEqualTo(answer);
      mutate(AdminCodec.of(answer), AdminCodec::answer, random);
    }
  }

  @Test
  void what_init_says_about_data_directories_follows_the_bytes_that_older_releases_read() {
    var question = new RemoteQuestion.Founding(List.of("stock"), Map.of(), List.of(7L, -8L));
    assertThat(AdminCodec.question(AdminCodec.of(question))).isEqualTo(question);
    assertThat(AdminCodec.of(question).array())
        .startsWith(AdminCodec.of(new RemoteQuestion.Founding(List.of("stock"), Map.of())).array());

    var directory = new RemoteAnswer.Uninitialized(7, List.of("stock"));
    var answer = new RemoteAnswer.Founding("shop", A, false, Map.of(), directory);
    assertThat(AdminCodec.answer(AdminCodec.of(answer))).isEqualTo(answer);
    assertThat(AdminCodec.of(answer).array())
        .startsWith(
            AdminCodec.of(new RemoteAnswer.Founding("shop", A, false, Map.of(), null)).array());
    mutate(AdminCodec.of(answer), AdminCodec::answer, new SplittableRandom(1));
  }

  @Test
  void backup_messages_survive_a_round_trip_and_corruption_is_handled() {
    SplittableRandom random = new SplittableRandom(1);
    for (RemoteQuestion question : BACKUP_QUESTIONS) {
      assertThat(AdminCodec.question(AdminCodec.of(question))).isEqualTo(question);
      mutate(AdminCodec.of(question), AdminCodec::question, random);
    }
    for (RemoteAnswer answer : BACKUP_ANSWERS) {
      assertThat(AdminCodec.answer(AdminCodec.of(answer))).isEqualTo(answer);
      mutate(AdminCodec.of(answer), AdminCodec::answer, random);
    }
  }

  @Test
  void an_older_release_reads_an_inventory_request_as_a_request_for_the_groups() {
    assertThat(AdminCodec.of(new RemoteQuestion.Inventory()).array())
        .startsWith(AdminCodec.of(new RemoteQuestion.Groups()).array());
  }

  @Test
  void messages_about_node_health_survive_a_round_trip_and_older_releases_can_read_the_request() {
    Bytes request = AdminCodec.of(new RemoteQuestion.Condition());
    assertThat(AdminCodec.question(request)).isEqualTo(new RemoteQuestion.Condition());
    assertThat(request.array()).startsWith(AdminCodec.of(new RemoteQuestion.Groups()).array());
    assertThat(AdminCodec.answer(AdminCodec.of(CONDITION))).isEqualTo(CONDITION);
    mutate(AdminCodec.of(CONDITION), AdminCodec::answer, new SplittableRandom(1));
  }

  static final RemoteQuestion EFFECTS_QUESTION =
      new RemoteQuestion.Effects("mails", "7f-12-0", Duration.ofSeconds(5));
  static final RemoteAnswer EFFECTS =
      new RemoteAnswer.Effects(
          new WaitingEffects(
              101, List.of(new WaitingEffects.Entry("7f-12-1", Duration.ofMinutes(2), 3, "Oops"))),
          "no leader");

  @Test
  void messages_about_effects_survive_a_round_trip_and_older_releases_can_read_the_request() {
    Bytes request = AdminCodec.of(EFFECTS_QUESTION);
    assertThat(AdminCodec.question(request)).isEqualTo(EFFECTS_QUESTION);
    assertThat(request.array()).startsWith(AdminCodec.of(new RemoteQuestion.Groups()).array());
    assertThat(AdminCodec.answer(AdminCodec.of(EFFECTS))).isEqualTo(EFFECTS);
    mutate(AdminCodec.of(EFFECTS), AdminCodec::answer, new SplittableRandom(1));
  }

  @Test
  void a_long_reason_is_truncated() {
    MembershipOutcome outcome = new MembershipOutcome.Unknown("ü".repeat(100_000));
    RemoteAnswer.Changed read =
        (RemoteAnswer.Changed) AdminCodec.answer(AdminCodec.of(new RemoteAnswer.Changed(outcome)));
    assertThat(((MembershipOutcome.Unknown) read.outcome()).reason()).matches("ü{1000,2000}");
  }

  @Test
  void corrupted_bytes_are_either_decoded_or_rejected_as_malformed() {
    SplittableRandom random = new SplittableRandom(1);
    QUESTIONS.forEach(question -> mutate(AdminCodec.of(question), AdminCodec::question, random));
    ANSWERS.forEach(answer -> mutate(AdminCodec.of(answer), AdminCodec::answer, random));
  }

  private static void mutate(Bytes good, Function<Bytes, ?> reader, SplittableRandom random) {
    for (int run = 0; run < 2_000; run++) {
      boolean cut = random.nextInt(4) == 0;
      byte[] bad = Arrays.copyOf(good.array(), cut ? random.nextInt(good.length()) : good.length());
      for (int flips = random.nextInt(1, 5); flips > 0 && bad.length > 0; flips--) {
        bad[random.nextInt(bad.length)] = (byte) random.nextInt();
      }
      try {
        assertThat(reader.apply(new Bytes(bad))).isNotNull();
      } catch (MalformedBytesException named) {
        assertThat(named.getMessage()).isNotEmpty();
      }
    }
    assertThatThrownBy(() -> reader.apply(new Bytes(new byte[0])))
        .isInstanceOf(MalformedBytesException.class);
  }
}

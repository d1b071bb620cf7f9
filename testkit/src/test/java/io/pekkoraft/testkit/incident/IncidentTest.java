package io.pekkoraft.testkit.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.FlightRecord;
import io.pekkoraft.observe.FlightRecord.Decision;
import io.pekkoraft.observe.FlightRecord.Line;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.testkit.fullstack.FullStackCluster;
import io.pekkoraft.testkit.picture.Page;
import io.pekkoraft.testkit.picture.Recording;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link Incident}, which merges the members' flight records (their recent messages and
 * decisions) into one HTML diagram, even if the members' clocks are not synchronized.
 */
class IncidentTest {
  private static final NodeId A = NodeId.of("a");
  private static final NodeId B = NodeId.of("b");
  private static final NodeId C = NodeId.of("c");
  private static final Page PAGE = new Page("an incident", "", "", "");

  private static final class Nothing implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  /**
   * Returns the records of a run in which the leader is cut off, another one is elected, and the
   * old one comes back.
   */
  private static List<FlightRecord> records() {
    FullStackCluster cluster = FullStackCluster.of(3, 1, Nothing::new);
    String old = cluster.awaitLeader();
    cluster.elapse(Duration.ofSeconds(1));
    cluster.isolate(old);
    cluster.awaitLeaderAmong(cluster.others(old));
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(2));
    return cluster.names().stream()
        .map(name -> FlightRecord.parse(cluster.group(name).record()))
        .toList();
  }

  private static FlightRecord ahead(FlightRecord record, long nanos) {
    List<Line> lines = new ArrayList<>();
    for (Line line : record.lines()) {
      if (line instanceof Message m) {
        lines.add(
            new Message(
                m.atNanos() + nanos,
                m.way(),
                m.peer(),
                m.kind(),
                m.term(),
                m.index(),
                m.number(),
                m.detail(),
                m.commitIndex()));
      } else if (line instanceof Decision d) {
        lines.add(new Decision(d.atNanos() + nanos, d.role(), d.term(), d.what()));
      }
    }
    return new FlightRecord(
        record.group(),
        record.member(),
        record.bootId(),
        record.nowNanos() + nanos,
        record.timeOfDayMicros() - 3 * nanos / 1000,
        lines);
  }

  @Test
  void records_are_aligned_by_their_messages_regardless_of_clock_offsets() {
    List<FlightRecord> records = records();
    Recording recording = Incident.draw(records);
    assertThat(recording.violation()).isEmpty();
    assertThat(recording.lanes()).containsExactly("a", "b", "c");
    String picture = PAGE.html(recording);
    assertThat(picture)
        .contains("no majority has answered for ", " leads term ", "VoteRequest", "PRE_CANDIDATE");

    long hour = Duration.ofHours(1).toNanos();
    List<FlightRecord> apart =
        List.of(records.get(0), ahead(records.get(1), hour), ahead(records.get(2), -hour));
    assertThat(PAGE.html(Incident.draw(apart))).isEqualTo(picture);
  }

  @Test
  void a_record_is_read_as_it_was_written() {
    for (FlightRecord record : records()) {
      assertThat(FlightRecord.parse(record.toText())).isEqualTo(record);
    }
    assertThatThrownBy(() -> FlightRecord.parse("<html>"))
        .hasMessageContaining("not a member's record");
    assertThatThrownBy(() -> FlightRecord.parse(recordOf(A).toText() + "> 12 b"))
        .hasMessageContaining("line 2");
  }

  private static FlightRecord recordOf(NodeId member, Line... lines) {
    return new FlightRecord(
        new GroupIdentity("shop", "stock", 1), member, 7, 1_000, 1, List.of(lines));
  }

  private static Message sent(NodeId to, String kind, long term, int detail, long commitIndex) {
    return new Message(500, Way.SENT, to, kind, term, 0, 0, detail, commitIndex);
  }

  private static String violated(FlightRecord... records) {
    Recording recording = Incident.draw(List.of(records));
    return recording.invariant() + ": " + recording.violation();
  }

  @Test
  void the_picture_contains_the_time_of_day_of_its_first_message() {
    long recordedMillis = 1_800_000_000_000L;
    long recordedNanos = 3_000_000_500L; // three seconds after the message
    FlightRecord record =
        new FlightRecord(
            new GroupIdentity("shop", "stock", 1),
            A,
            7,
            recordedNanos,
            recordedMillis * 1000,
            List.of(sent(B, "Heartbeat", 3, 0, 1)));
    assertThat(new Page("", "", "", "").html(Incident.draw(List.of(record))))
        .contains("\"originMillis\":" + (recordedMillis - 3000));
  }

  private static Message heartbeat(long atMillis, NodeId from, long term) {
    return new Message(atMillis * 1_000_000, Way.HEARD, from, "Heartbeat", term, 0, 0, 0, 7);
  }

  private static Decision becomes(long atMillis, Role role, long term) {
    return new Decision(atMillis * 1_000_000, role, term, "it becomes " + role);
  }

  /** Returns the successive values of the field "leader" in the picture of one member. */
  private static List<String> leadersShown(Line... lines) {
    String picture = PAGE.html(Incident.draw(List.of(recordOf(A, lines))));
    return Pattern.compile("[\\[,]0,3,(?:\"(\\w)\"|null)")
        .matcher(picture.substring(picture.indexOf("\"steps\":")))
        .results()
        .map(change -> String.valueOf(change.group(1)))
        .toList();
  }

  @Test
  void the_leader_shown_for_a_member_matches_its_role_and_term() {
    assertThat(
            leadersShown(
                heartbeat(10, B, 1),
                becomes(20, Role.CANDIDATE, 2),
                becomes(30, Role.LEADER, 2),
                heartbeat(40, B, 1),
                becomes(50, Role.FOLLOWER, 2),
                heartbeat(60, C, 3),
                heartbeat(70, B, 1),
                becomes(80, Role.FOLLOWER, 4)))
        .containsExactly("b", "null", "a", "null", "c", "null");
  }

  @Test
  void invariant_violations_are_detected_from_message_headers_alone() {
    assertThat(
            violated(
                recordOf(A, sent(C, "Heartbeat", 3, 0, 1)),
                recordOf(B, sent(C, "Heartbeat", 3, 0, 1))))
        .isEqualTo("I1 one leader a term: b leads term 3, which a has led");
    assertThat(violated(recordOf(C, sent(A, "VoteReply", 4, 0, 1), sent(B, "VoteReply", 4, 0, 1))))
        .startsWith("I10 one vote a term: c voted for a and for b");
    assertThat(violated(recordOf(A, sent(B, "VoteReply", 4, 3, 9), sent(B, "VoteReply", 4, 3, 8))))
        .startsWith("I8 commit never falls");
    assertThat(violated(recordOf(A, sent(B, "VoteReply", 4, 3, 9), sent(B, "VoteReply", 3, 3, 9))))
        .startsWith("I9 the term never falls");
    assertThat(violated(recordOf(A, sent(B, "Heartbeat", 3, 0, 1)))).isEqualTo(": ");
  }

  @Test
  void the_tool_writes_the_picture_or_says_what_is_wrong(@TempDir Path temp) throws IOException {
    Path picture = temp.resolve("incident.html");
    Path record = Files.writeString(temp.resolve("a"), recordOf(A).toText());
    ToolProvider tool = ToolProvider.findFirst("pekko-raft-incident").orElseThrow();
    PrintStream out = new PrintStream(PrintStream.nullOutputStream());
    assertThat(tool.run(out, out, picture.toString(), record.toString())).isZero();
    assertThat(picture).content().contains("an incident of stock");
    Files.writeString(record, "nothing");
    assertThat(tool.run(out, out, picture.toString(), record.toString())).isEqualTo(1);
  }
}

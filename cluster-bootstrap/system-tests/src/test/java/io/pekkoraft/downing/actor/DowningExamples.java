package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.DowningMessage;
import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Margin;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.downing.Majorities.Group;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The bytes of each kind of downing message. */
public final class DowningExamples {
  private static final ClusterNode A = new ClusterNode("pekko://s@h:1", -7);
  private static final ClusterNode B = new ClusterNode("pekko://s@h:2", 8);
  private static final Configuration VOTERS =
      new Configuration(List.of(new Member(NodeId.of("a"), 1, A.address())));

  private DowningExamples() {}

  public static Map<String, byte[]> all() {
    List<Expulsion> expelled =
        Stream.of(Cause.values()).map(cause -> new Expulsion(B, cause)).toList();
    return Map.of(
        "downing report",
            bytes(
                new Report(
                    A,
                    -9,
                    -1,
                    true,
                    false,
                    true,
                    false,
                    null,
                    List.of(-7L, 8L),
                    List.of(),
                    List.of(B),
                    true,
                    List.of(B),
                    List.of(new Group(VOTERS, null), new Group(VOTERS, NodeId.of("a"))),
                    HandOff.OVERDUE,
                    List.of(),
                    List.of(B),
                    true)),
        "downing resignation",
            bytes(
                new Report(
                    A,
                    -9,
                    1,
                    false,
                    true,
                    false,
                    true,
                    Cause.LEFT,
                    List.of(),
                    List.of(B),
                    List.of(),
                    false,
                    List.of(),
                    List.of(),
                    HandOff.COMPLETE,
                    List.of(new Margin(B, 300)),
                    List.of(),
                    false)),
        "downing lease",
            bytes(new Verdict(A, -9, -1, 400, "", expelled, false, true, List.of(8L), List.of())),
        "downing refusal",
            bytes(new Verdict(A, -9, 1, 0, "no", List.of(), true, false, List.of(), List.of(-7L))));
  }

  private static byte[] bytes(DowningMessage message) {
    return new DowningSerializer().toBinary(new DowningEnvelope(B.address(), true, message));
  }
}

package io.pekkoraft.journal.operator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Examples of the messages of {@code JournalAdmin}, whose encodings {@code wire.txt} records. */
public final class OperatorExamples {
  private OperatorExamples() {}

  public static Map<String, byte[]> all() {
    Map<String, byte[]> all = new TreeMap<>();
    for (OperatorJob job : OperatorJob.values()) {
      all.put(
          "journal request " + job,
          bytes(OperatorMessage.Kind.REQUEST, job.request().with("millis", 9000)));
    }
    all.put("journal working", bytes(OperatorMessage.Kind.WORKING, FieldTree.EMPTY));
    all.put(
        "journal done",
        bytes(
            OperatorMessage.Kind.DONE,
            FieldTree.EMPTY.with("items", List.of(FieldTree.EMPTY.with("number", 1)))));
    all.put(
        "journal failed",
        bytes(
            OperatorMessage.Kind.FAILED,
            FieldTree.EMPTY.with("message", "late").with("mayBeDone", true)));
    return all;
  }

  private static byte[] bytes(OperatorMessage.Kind kind, FieldTree content) {
    return new OperatorMessageSerializer()
        .toBinary(new OperatorMessage("pekko://s@h:1", 7, kind, content));
  }
}

package io.pekkoraft.cluster.distant;

import io.pekkoraft.message.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/** What processes ask each other about their groups, and how it travels. */
public final class QuestionExamples {

  private QuestionExamples() {}

  public static Map<String, byte[]> all() {
    Bytes content = new Bytes(new byte[] {1, 2, 3});
    Map<String, byte[]> examples = new LinkedHashMap<>();
    examples.put(
        "sent to a process",
        new SentSerializer().toBinary(new Sent("pekko://shop@h:1", -3, 1, true, content)));
    for (RemoteQuestion question : ContentsTest.QUESTIONS) {
      examples.put("question " + examples.size(), Contents.of(question).array());
    }
    for (RemoteAnswer answer : ContentsTest.ANSWERS) {
      examples.put("answer " + examples.size(), Contents.of(answer).array());
    }
    return examples;
  }

  public static byte[] questionAgain(byte[] question) {
    return Contents.of(Contents.question(new Bytes(question))).array();
  }

  public static byte[] answerAgain(byte[] answer) {
    return Contents.of(Contents.answer(new Bytes(answer))).array();
  }
}

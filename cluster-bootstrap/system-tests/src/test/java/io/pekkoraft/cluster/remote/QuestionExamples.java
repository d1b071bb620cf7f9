package io.pekkoraft.cluster.remote;

import io.pekkoraft.message.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encoded examples of the administrative requests and replies between processes. */
public final class QuestionExamples {

  private QuestionExamples() {}

  public static Map<String, byte[]> all() {
    Bytes content = new Bytes(new byte[] {1, 2, 3});
    Map<String, byte[]> examples = new LinkedHashMap<>();
    examples.put(
        "sent to a process",
        new AdminMessageSerializer()
            .toBinary(new AdminMessage("pekko://shop@h:1", -3, 1, true, content)));
    for (RemoteQuestion question : AdminCodecTest.QUESTIONS) {
      examples.put("question " + examples.size(), AdminCodec.of(question).array());
    }
    for (RemoteAnswer answer : AdminCodecTest.ANSWERS) {
      examples.put("answer " + examples.size(), AdminCodec.of(answer).array());
    }
    for (RemoteQuestion question : AdminCodecTest.FORMING_QUESTIONS) {
      examples.put("question " + examples.size(), AdminCodec.of(question).array());
    }
    for (RemoteAnswer answer : AdminCodecTest.FORMING_ANSWERS) {
      examples.put("answer " + examples.size(), AdminCodec.of(answer).array());
    }
    for (RemoteQuestion question : AdminCodecTest.BACKUP_QUESTIONS) {
      examples.put("question " + examples.size(), AdminCodec.of(question).array());
    }
    for (RemoteAnswer answer : AdminCodecTest.BACKUP_ANSWERS) {
      examples.put("answer " + examples.size(), AdminCodec.of(answer).array());
    }
    examples.put(
        "question for the condition", AdminCodec.of(new RemoteQuestion.Condition()).array());
    examples.put("answer with the condition", AdminCodec.of(AdminCodecTest.CONDITION).array());
    examples.put(
        "question for the effects", AdminCodec.of(AdminCodecTest.EFFECTS_QUESTION).array());
    examples.put("answer with the effects", AdminCodec.of(AdminCodecTest.EFFECTS).array());
    return examples;
  }

  public static byte[] reencodeQuestion(byte[] question) {
    return AdminCodec.of(AdminCodec.question(new Bytes(question))).array();
  }

  public static byte[] reencodeAnswer(byte[] answer) {
    return AdminCodec.of(AdminCodec.answer(new Bytes(answer))).array();
  }
}

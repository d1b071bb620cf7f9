package io.pekkoraft.failover;

import java.util.List;

/**
 * A request to the singleton. It is sent as a string, which needs no serializer configuration.
 *
 * @param id an id without spaces, which is unique among all questions of a test run
 * @param holdMillis how long the handler blocks
 * @param replyTo path of the actor that waits for the {@link Answer}
 */
record Question(String id, int holdMillis, String replyTo) {

  /** The reply, which names the instance that handled the question. */
  record Answer(String question, String instance) {
    String text() {
      return question + " " + instance;
    }

    static Answer parse(String text) {
      List<String> words = List.of(text.split(" ", -1));
      return new Answer(words.get(0), words.get(1));
    }
  }

  String text() {
    return id + " " + holdMillis + " " + replyTo;
  }

  static Question parse(String text) {
    List<String> words = List.of(text.split(" ", -1));
    return new Question(words.get(0), Integer.parseInt(words.get(1)), words.get(2));
  }
}

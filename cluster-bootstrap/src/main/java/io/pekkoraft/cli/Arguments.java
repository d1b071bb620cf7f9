package io.pekkoraft.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What was typed behind a command.
 *
 * @param words that belong to no option
 * @param options with their values; empty for those that have none
 */
record Arguments(List<String> words, Map<String, String> options) {

  /**
   * @param valued options that have a value
   * @param flags options that have none
   * @throws IllegalArgumentException if there is another one, or a value is missing
   */
  static Arguments read(Set<String> valued, Set<String> flags, String... arguments) {
    List<String> words = new ArrayList<>();
    Map<String, String> options = new HashMap<>();
    for (int i = 0; i < arguments.length; i++) {
      String word = arguments[i];
      if (!word.startsWith("--")) {
        words.add(word);
      } else if (flags.contains(word)) {
        options.put(word, "");
      } else if (valued.contains(word) && i + 1 < arguments.length) {
        options.put(word, arguments[++i]);
      } else {
        throw new IllegalArgumentException("unknown or without a value: " + word);
      }
    }
    return new Arguments(words, options);
  }

  /**
   * The words as files.
   *
   * @throws IllegalArgumentException if one looks like an option
   */
  List<Path> files() {
    for (String word : words) {
      if (word.startsWith("-")) {
        throw new IllegalArgumentException("unknown or without a value: " + word);
      }
    }
    return words.stream().map(Path::of).toList();
  }

  boolean has(String option) {
    return options.containsKey(option);
  }

  /** Empty if it was not said. */
  String value(String option) {
    return options.getOrDefault(option, "");
  }
}

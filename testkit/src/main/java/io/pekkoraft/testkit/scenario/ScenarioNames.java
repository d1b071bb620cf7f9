package io.pekkoraft.testkit.scenario;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The symbol table of the scenario parser. */
final class ScenarioNames {

  /** The type of a name's value. */
  enum Kind {
    MEMBER("member"),
    NUMBER("number"),
    REQUEST("request"),
    TRANSFER("transfer");

    final String word;

    Kind(String word) {
      this.word = word;
    }
  }

  private final Map<String, Kind> kinds = new HashMap<>();

  /** Declares the members a, b, c and so on, replacing any earlier ones. */
  void members(long size) {
    kinds.values().removeIf(kind -> kind == Kind.MEMBER);
    memberNames(size).forEach(name -> kinds.put(name, Kind.MEMBER));
  }

  static List<String> memberNames(long size) {
    return IntStream.range(0, (int) size).mapToObj(i -> String.valueOf((char) ('a' + i))).toList();
  }

  boolean is(String name, Kind kind) {
    return kinds.get(name) == kind;
  }

  /** Parses and declares a name. A name may be declared again with the same kind. */
  String declare(Words words, Kind kind) {
    String taken = words.peek();
    boolean member =
        taken.length() == 1 && Character.isLowerCase(taken.charAt(0)) && is(taken, Kind.MEMBER);
    Kind before = kinds.get(taken);
    if (member || (before != null && before != kind)) {
      throw words.error("a name that is not taken");
    }
    String name = words.word("a name for the " + kind.word);
    kinds.put(name, kind);
    return name;
  }

  /** Parses a name, which must have been declared with this kind. */
  String use(Words words, Kind kind) {
    if (!is(words.peek(), kind)) {
      throw words.error("the name of a " + kind.word);
    }
    return words.word(kind.word);
  }
}

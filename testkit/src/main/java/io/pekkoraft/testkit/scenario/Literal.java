package io.pekkoraft.testkit.scenario;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A command, a query or a reply as it is written in a scenario file, such as {@code Book("ann", [1,
 * 2])}.
 *
 * @param text for a number its digits, for a name the name itself, and for a quoted text its
 *     content. It is empty for the other forms
 * @param parts the arguments after a name, the elements of a list or set, the entries of a map, or
 *     the key and value of an entry
 */
record Literal(Form form, String text, List<Literal> parts) {
  static final Literal NULL = new Literal(Form.NAME, "null", List.of());

  /**
   * The kinds of literals. A scenario file writes a set like a list, so {@code SET} occurs only in
   * literals that are made from actual replies.
   */
  enum Form {
    NUMBER,
    TEXT,
    NAME,
    LIST,
    SET,
    MAP,
    ENTRY
  }

  static Literal read(Words words) {
    if (words.peek().startsWith("\"")) {
      return new Literal(Form.TEXT, words.quoted(), List.of());
    }
    if (words.skip("[")) {
      return new Literal(Form.LIST, "", readParts(words, "]", Literal::read));
    }
    if (words.skip("{")) {
      return new Literal(Form.MAP, "", readParts(words, "}", Literal::readEntry));
    }
    if (words.nextIsWord()) {
      String name = words.word("a name");
      return new Literal(
          Form.NAME, name, words.skip("(") ? readParts(words, ")", Literal::read) : List.of());
    }
    String sign = words.skip("-") ? "-" : "";
    String digits = words.peek();
    if (!digits.matches("[\\d.]+")) {
      throw words.error("a value such as 5, \"text\", [1, 2] or Name(1, 2)");
    }
    words.skip(digits);
    return new Literal(Form.NUMBER, sign + digits, List.of());
  }

  private static Literal readEntry(Words words) {
    Literal key = read(words);
    words.expect(":");
    return new Literal(Form.ENTRY, "", List.of(key, read(words)));
  }

  private static List<Literal> readParts(Words words, String end, Function<Words, Literal> part) {
    List<Literal> parts = new ArrayList<>();
    if (!words.nextIs(end)) {
      do {
        parts.add(part.apply(words));
      } while (words.skip(","));
    }
    words.expect(end);
    return parts;
  }

  /**
   * Returns whether a reply matches this expected value. The order within sets and maps is ignored.
   */
  boolean matches(Literal reply) {
    if (form != (reply.form == Form.SET ? Form.LIST : reply.form)) {
      return false;
    }
    if (form == Form.NUMBER) {
      return new BigDecimal(text).compareTo(new BigDecimal(reply.text)) == 0;
    }
    boolean anyOrder = reply.form == Form.SET || reply.form == Form.MAP;
    List<Literal> left = new ArrayList<>(reply.parts);
    for (Literal part : parts) {
      Optional<Literal> same =
          left.stream().limit(anyOrder ? left.size() : 1).filter(part::matches).findFirst();
      if (same.isEmpty()) {
        return false;
      }
      left.remove(same.get());
    }
    return left.isEmpty() && text.equals(reply.text);
  }

  @Override
  public String toString() {
    List<String> each = parts.stream().map(Literal::toString).toList();
    String all = String.join(form == Form.ENTRY ? ": " : ", ", each);
    return switch (form) {
      case NUMBER -> text;
      case TEXT -> Words.quote(text);
      case NAME -> parts.isEmpty() ? text : text + "(" + all + ")";
      case LIST, SET -> "[" + all + "]";
      case MAP -> "{" + all + "}";
      case ENTRY -> all;
    };
  }
}

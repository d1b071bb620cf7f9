package io.pekkoraft.edits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/**
 * A textual change to {@link Edits#PROGRAM}.
 *
 * @param concerned the commands, fields and types that a finding must name. Empty if it is safe
 * @param state the name of the program's method that returns the edited definition
 */
record Edit(String name, List<String> concerned, String state, String source) {

  static Edit safe(String name) {
    return harmful(name);
  }

  static Edit harmful(String name, String... concerned) {
    return new Edit(name, List.of(concerned), "shop", Edits.PROGRAM);
  }

  /** Returns a copy that is about the state which {@code Replicated.of} defines. */
  Edit ofTally() {
    return new Edit(name, concerned, "tally", source);
  }

  /** Returns a copy in which every occurrence of the text is replaced. */
  Edit replace(String text, String by) {
    assertThat(source).as(name).contains(text);
    return new Edit(name, concerned, state, source.replace(text, by));
  }

  /** Returns a copy with further declarations. */
  Edit declare(String declarations) {
    return replace("public Shop()", declarations + "\npublic Shop()");
  }

  /** Returns a copy with further calls at the end of the chain of handlers. */
  Edit handle(String calls) {
    return replace("state.takings());\n", "state.takings())" + calls + ";\n");
  }

  /** Returns a copy with a further example after the others. */
  Edit send(String command) {
    return replace("new Pay(\"b\", new Cash(2))", "new Pay(\"b\", new Cash(2)), " + command);
  }

  boolean isHarmful() {
    return !concerned.isEmpty();
  }

  @Override
  public String toString() {
    return name;
  }
}

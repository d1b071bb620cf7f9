package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual or a part of one, from which a test takes the commands that it runs. */
record Procedure(Page page) {

  /** Returns a whole page, given its path relative to {@code docs}. */
  static Procedure of(String name) throws IOException {
    return new Procedure(Page.of("docs/" + name));
  }

  /** Returns the text between this heading and the next. */
  static Procedure of(String name, String heading) throws IOException {
    List<Procedure> sections =
        of(name).parts("(?ms)^##+ " + Pattern.quote(heading) + "$(.*?)(?=^##|\\z)");
    assertThat(sections).as("the section '%s' of %s", heading, name).hasSize(1);
    return sections.get(0);
  }

  /** Returns the numbered steps, and checks their count. */
  List<Procedure> steps(int expected) {
    List<Procedure> steps = parts("(?ms)^\\**\\d+\\. (.*?)(?=^\\**\\d+\\. |\\z)");
    assertThat(steps).as("the steps of %s", page.text()).hasSize(expected);
    return steps;
  }

  private List<Procedure> parts(String pattern) {
    return page.find(pattern).stream()
        .map(text -> new Procedure(new Page(page.name(), text)))
        .toList();
  }

  /** Returns the only code block in the given language. */
  String block(String language) {
    assertThat(page.blocks(language)).as("the blocks of %s", page.text()).hasSize(1);
    return page.blocks(language).get(0);
  }

  /** Returns the first command with the given prefix, from a block or a sentence, as one line. */
  String command(String beginning) {
    Page joined = new Page(page.name(), page.text().replaceAll("\\\\\n *", ""));
    List<String> found = joined.find("(?m)(?:^ *|`)(" + Pattern.quote(beginning) + "[^`\n]*)");
    assertThat(found).as("'%s' in %s", beginning, page).isNotEmpty();
    return found.get(0);
  }
}

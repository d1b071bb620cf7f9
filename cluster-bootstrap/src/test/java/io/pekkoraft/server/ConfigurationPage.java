package io.pekkoraft.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns commented configuration files into the Markdown of {@code docs/configuration.md}.
 *
 * <p>A line {@code ## Title} starts a section, and the lines before a file's first section are left
 * out. A comment describes the settings that follow it, up to the next empty line or comment. A
 * comment with no setting after it is the introduction to its section. Comments are Markdown, in
 * which indented lines are code and the names of pages become links. A line that lets a variable
 * override a setting is left out, because the comment names the variable.
 */
final class ConfigurationPage {
  private static final Pattern SETTING = Pattern.compile("(\\S+) = (.*)");
  private static final Pattern PAGE = Pattern.compile("docs/((?:[\\w-]+/)*([\\w-]+\\.md))");

  private final StringBuilder contents = new StringBuilder();
  private final StringBuilder sections = new StringBuilder();
  private final List<String> described = new ArrayList<>();
  private final Deque<String> blocks = new ArrayDeque<>();
  private final List<String> comment = new ArrayList<>();
  private final List<String> settings = new ArrayList<>();

  void add(String file) {
    boolean inSection = false;
    boolean afterComment = false;
    for (String line : file.lines().map(String::strip).toList()) {
      Matcher setting = SETTING.matcher(line);
      if (line.isEmpty() || (line.startsWith("#") && !afterComment)) {
        endEntry();
      }
      afterComment = line.startsWith("#") && !line.startsWith("## ");
      if (line.startsWith("## ")) {
        startSection(line.substring(3));
        inSection = true;
      } else if (line.startsWith("#")) {
        if (inSection) {
          comment.add(line.replaceFirst("# ?", ""));
        }
      } else if (line.endsWith("{")) {
        blocks.addLast(line.replaceFirst(" *=? *\\{", ""));
      } else if (line.equals("}")) {
        blocks.removeLast();
      } else if (setting.matches() && !comment.isEmpty() && !line.contains("= ${?")) {
        String path = String.join(".", blocks) + "." + setting.group(1);
        described.add(path);
        settings.add("`" + path + " = " + setting.group(2) + "`");
      }
    }
    endEntry();
  }

  /** Returns the full paths of the settings that have a description. */
  List<String> described() {
    return described;
  }

  /** Returns a table of contents and the sections. */
  String markdown() {
    return contents.toString() + sections;
  }

  private void startSection(String title) {
    String anchor = title.toLowerCase(Locale.ROOT).replace(' ', '-');
    contents.append("- [").append(title).append("](#").append(anchor).append(")\n");
    sections.append("\n## ").append(title).append('\n');
  }

  private void endEntry() {
    if (comment.isEmpty()) {
      return;
    }
    sections.append('\n');
    if (!settings.isEmpty()) {
      sections.append("- ").append(String.join("<br>\n  ", settings)).append("\n\n");
    }
    for (String line : comment) {
      if (!line.isEmpty()) {
        sections.append(settings.isEmpty() ? "" : "  ");
        sections.append(
            line.startsWith("  ") ? "  " + line : PAGE.matcher(line).replaceAll("[$2]($1)"));
      }
      sections.append('\n');
    }
    comment.clear();
    settings.clear();
  }
}

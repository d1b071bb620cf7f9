package io.pekkoraft.server;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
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
 *
 * <p>The settings of dispatchers and plugins, which users do not set, are gathered in a last
 * section, and those of plugins are only listed. A section that has nothing else is left out.
 */
final class ConfigurationPage {
  private static final Pattern SETTING = Pattern.compile("(\\S+) = (.*)");
  private static final Pattern PAGE = Pattern.compile("docs/((?:[\\w-]+/)*([\\w-]+\\.md))");
  private static final Pattern DISPATCHER = Pattern.compile("dispatcher\\.");
  private static final Pattern PLUGIN =
      Pattern.compile(
          "(\\.class|mailbox-type|storage-provider|-dispatcher|global-order|event-timeout)$"
              + "|\\.(downing\\.lease|replay-filter|circuit-breaker)\\.");

  private static final String LAST_SECTION =
      """

      These settings connect the library to Pekko, and you need not set them. The dispatchers are:
      %s
      The remaining settings belong to plugins. The comments in the `reference.conf` files give the reasons for their values.

      %s\
      """;

  private final SequencedMap<String, StringBuilder> sections = new LinkedHashMap<>();
  private final StringBuilder dispatchers = new StringBuilder();
  private final StringBuilder plugins = new StringBuilder();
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
        sections.put(line.substring(3), new StringBuilder());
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
    var all = new LinkedHashMap<>(sections);
    all.values().removeIf(StringBuilder::isEmpty);
    String last = LAST_SECTION.formatted(dispatchers, plugins);
    all.put("Plugins and dispatchers", new StringBuilder(last));

    StringBuilder contents = new StringBuilder();
    StringBuilder text = new StringBuilder();
    for (var section : all.entrySet()) {
      String title = section.getKey();
      String anchor = title.toLowerCase(Locale.ROOT).replace(' ', '-');
      contents.append("- [").append(title).append("](#").append(anchor).append(")\n");
      text.append("\n## ").append(title).append('\n').append(section.getValue());
    }
    return contents.toString() + text;
  }

  private void endEntry() {
    if (comment.isEmpty()) {
      return;
    }
    String path = settings.isEmpty() ? "" : described.getLast();
    if (PLUGIN.matcher(path).find()) {
      plugins.append("- ").append(String.join("<br>\n  ", settings)).append('\n');
    } else {
      describe(DISPATCHER.matcher(path).find() ? dispatchers : sections.lastEntry().getValue());
    }
    comment.clear();
    settings.clear();
  }

  private void describe(StringBuilder section) {
    section.append('\n');
    if (!settings.isEmpty()) {
      section.append("- ").append(String.join("<br>\n  ", settings)).append("\n\n");
    }
    for (String line : comment) {
      if (!line.isEmpty()) {
        section.append(settings.isEmpty() ? "" : "  ");
        section.append(
            line.startsWith("  ") ? "  " + line : PAGE.matcher(line).replaceAll("[$2]($1)"));
      }
      section.append('\n');
    }
  }
}

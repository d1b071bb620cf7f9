package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.ProcessGroups;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The result of a read-only command, ready to be printed.
 *
 * @param isGood whether the command should exit with code 0
 */
record GroupView(Map<String, ?> json, List<String> lines, boolean isGood) {

  static GroupView failed(RequestFailedException failure, String line) {
    return new GroupView(failure.fields(), List.of(line), false);
  }

  /**
   * Combines the views of several groups, each under its name. If the application has only one
   * group besides the coordination group, that group's JSON fields are repeated at the top level,
   * where scripts expect them.
   */
  static GroupView ofEach(
      ProcessGroups process, Map<String, Group> groups, Function<Group, GroupView> look) {
    Map<String, GroupView> views = ProcessGroups.inEach(groups, (name, group) -> look.apply(group));
    Map<String, Object> byName = new LinkedHashMap<>();
    List<String> lines = new ArrayList<>();
    views.forEach((name, view) -> {
      byName.put(name, view.json());
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.add("group " + name + ":");
      lines.addAll(view.lines());
    });
    Map<String, Object> json = new LinkedHashMap<>();
    process.only().map(views::get).ifPresent(view -> json.putAll(view.json()));
    json.put("groups", byName);
    return new GroupView(json, lines, views.values().stream().allMatch(GroupView::isGood));
  }

  /** Prints the result and returns the exit code. */
  int print(Console console) {
    console.result(json, lines);
    return isGood ? Subcommand.DONE : Subcommand.NOT_DONE;
  }
}

package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import io.pekkoraft.testkit.compatibility.ShapeComparison.Addition;
import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the recorded build of a replicated state can run beside the present one. It must be
 * able to read all that the present build writes before a new version is in force.
 */
final class ForwardCheck {
  private static final String READ_OR_UNUSED =
      "the released code can read it, or nothing leads to it until all members run this build for"
          + " good";

  private final ReplicatedBuild build;
  private final List<?> examples;
  private final StoredValues values;
  private final RecordedBuild recorded;
  private final int version;
  private final List<Incompatibility> findings = new ArrayList<>();
  private final Set<String> classesWithNewFormat = new HashSet<>();

  ForwardCheck(
      ReplicatedBuild build, List<?> examples, StoredValues values, RecordedBuild recorded) {
    this.build = build;
    this.examples = examples;
    this.values = values;
    this.recorded = recorded;
    version = recorded.newestVersion();
  }

  /** Findings may share a name. All are returned, because the user accepts them together. */
  List<Incompatibility> findings() {
    List<StoredType> types = build.types(recorded.runs(), recorded.format());
    checkContext();
    types.forEach(this::checkType);
    RecordedRun last = recorded.lastRun();
    Stream.of(last.commands(), last.states(), last.requested())
        .flatMap(List::stream)
        .forEach(this::checkBytes);
    checkOrder(last);
    checkClasses(types);
    return findings.stream().distinct().toList();
  }

  /** The library switches on the time of day for a whole version, with entries of its own. */
  private void checkContext() {
    int now = Math.min(build.contextVersion(), version + 1);
    int before = Math.min(recorded.contextVersion(), version + 1);
    if (now < before) {
      findings.add(
          Incompatibility.of(
              "A handler of version %d takes a context, and the file has that version without one."
                  .formatted(now),
              "The leader would put the time of day into the log, and a member with an earlier"
                  + " release of the library would stop at that entry.",
              "Leave the handler as it was, and add the one with a context after fromVersion(%d)."
                  .formatted(version + 1)));
    } else if (now > before) {
      findings.add(
          Incompatibility.of(
              "No handler of version %d takes a context, and in the file one does."
                  .formatted(before),
              "A leader with this build would not put the time of day into the log, which the old"
                  + " members use.",
              "Keep the handler's third parameter, even if it is unused."));
    }
  }

  private void checkType(StoredType now) {
    StoredType before = recorded.find(now.role(), now.className()).orElse(null);
    if (before != null) {
      boolean hasNext = build.newMachine().newestVersion() > version;
      ShapeComparison comparison = new ShapeComparison(before, now, version + 1, hasNext);
      if (now.role() == Role.COMMAND) {
        findings.addAll(comparison.findings());
        comparison.additions().forEach(field -> checkUnused(now, field));
      } else {
        comparison.additions().forEach(addition -> checkUnwritten(now, addition));
        findings.addAll(comparison.findings());
      }
    } else if (now.role() == Role.COMMAND && now.since() <= version) {
      findings.add(
          Incompatibility.of(
                  "The command %s is new or renamed, but has a handler in version %d."
                      .formatted(now.className(), now.since()),
                  "In a rolling upgrade, every old member would stop at the first such command, and"
                      + " so would a member that you roll back.",
                  ("Add the first handler for this class after fromVersion(%d), and keep the"
                       + " classes that exist. The command then waits until all members have it.")
                      .formatted(version + 1))
              .safeIf(READ_OR_UNUSED, now.simpleName()));
    } else if (now.role() == Role.EFFECT && now.since() <= version) {
      findings.add(
          Incompatibility.of(
                  "The effect %s is new or renamed, but has a handler in version %d."
                      .formatted(now.className(), now.since()),
                  "In a rolling upgrade, an old leader could not carry out such an effect.",
                  "Add its handler after fromVersion(%d), and keep the classes that exist."
                      .formatted(version + 1))
              .safeIf(READ_OR_UNUSED, now.simpleName()));
    }
  }

  /** A sealed or open type of states, replies or effects can gain and lose whole classes. */
  private void checkClasses(List<StoredType> present) {
    for (Role role : List.of(Role.STATE, Role.REPLY, Role.EFFECT)) {
      written(role)
          .map(value -> DeclaredClasses.of(value).getName())
          .filter(name -> recorded.find(role, name).isEmpty())
          .forEach(name -> findings.add(writtenTooEarly(role, name, StoredType.simpleName(name))));
    }
    for (StoredType type : recorded.types()) {
      boolean isInSnapshots = type.role() == Role.STATE || type.role() == Role.EFFECT;
      if (isInSnapshots && StoredType.find(present, type.role(), type.className()).isEmpty()) {
        findings.add(
            Incompatibility.of(
                    "The %s %s is gone or renamed.".formatted(type.role().word(), type.className()),
                    type.role() == Role.STATE
                        ? "A member with this build could not start from a snapshot that has it."
                        : "A leader with this build could not carry out such an effect that still"
                            + " waits.",
                    build.howToStayReadable())
                .safeIf(
                    "this build can still read it, or no snapshot or backup has it",
                    type.simpleName()));
      }
    }
  }

  private void checkUnwritten(StoredType type, Addition addition) {
    if (written(type.role())
        .filter(value -> DeclaredClasses.of(value).getName().equals(type.className()))
        .anyMatch(value -> values.uses(value, type.shape(), addition))) {
      findings.add(
          writtenTooEarly(
              type.role(), addition.name() + " in " + type.className(), addition.name()));
    }
  }

  /**
   * Returns the states, replies or effects that the recorded version makes of the present examples.
   */
  private Stream<Object> written(Role role) {
    try {
      RecordedRun run = build.run(version, build.examples(version));
      return values.contents(
          switch (role) {
            case COMMAND -> run.commands().stream();
            case EFFECT -> run.effects().stream();
            case STATE -> run.steps().stream().map(Step::state);
            case REPLY -> run.replies().stream();
          });
    } catch (Exception e) { // HistoryCheck reports it, or the recording of these examples
      return Stream.empty();
    }
  }

  private Incompatibility writtenTooEarly(Role role, String what, String name) {
    return Incompatibility.of(
            "Version %d writes %s with %s, which the file does not have."
                .formatted(version, role.withArticle(), what),
            "In a rolling upgrade, old members would compute something else, and old code may be"
                + " unable to read it.",
            "Use it only in handlers that come after fromVersion(%d).".formatted(version + 1))
        .safeIf(READ_OR_UNUSED, name);
  }

  /**
   * Old members drop an added field, so the recorded version must do the same with and without it.
   */
  private void checkUnused(StoredType type, Addition field) {
    List<RecordedValue> whole = build.examples(version);
    List<RecordedValue> dropped = new ArrayList<>();
    boolean isSet = false;
    List<Step> withField;
    List<Step> withoutField;
    try {
      for (RecordedValue example : whole) {
        Object command = values.read(example);
        boolean hasField = DeclaredClasses.of(command).getName().equals(type.className());
        isSet |= hasField && values.uses(command, type.shape(), field);
        dropped.add(hasField ? values.without(command, type.shape(), field) : example);
      }
      withField = build.run(version, whole).steps();
      withoutField = build.run(version, dropped).steps();
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      findings.add(
          Incompatibility.of(
                  "The command %s does not work without its new field %s: %s"
                      .formatted(type.className(), field.name(), e),
                  "A member with this build would stop at an older command in its log.",
                  "Accept a missing field, which Jackson reads as null or zero.")
              .safeIf(
                  "it is a renamed field that the released code reads by this name", field.name()));
      return;
    }
    if (!isSet) {
      findings.add(
          Incompatibility.of(
                  "No example sets the new field %s of the command %s."
                      .formatted(field.name(), type.className()),
                  "If a handler of version %d uses the field, old and new members would differ."
                      .formatted(version),
                  "Give the field a value other than its default in an example.")
              .safeIf("only handlers of a new version use the field", field.name()));
    }
    for (int i = 0; i < whole.size(); i++) {
      Step step = withField.get(i);
      if (!build.haveSameReply(step, withoutField.get(i))
          || build.firstDifferentRequest(step.requests(), withoutField.get(i).requests()) >= 0
          || !values.areSame(step.state(), withoutField.get(i).state())) {
        findings.add(
            Incompatibility.of(
                    "Version %d uses the new field %s. Without it, the command %s has another result."
                        .formatted(version, field.name(), values.text(step.command())),
                    "In a rolling upgrade, old members would drop the field and differ from the new"
                        + " ones.",
                    "Use the field only in a handler after fromVersion(%d), and do not store it before."
                        .formatted(version + 1))
                .safeIf(READ_OR_UNUSED, field.name()));
        return;
      }
    }
  }

  /**
   * Finds a constructor or a type of collection that reorders a list. {@link HistoryCheck} cannot,
   * because it compares with the state as this build loads it.
   */
  private void checkOrder(RecordedRun run) {
    for (RecordedValue stored : run.states()) {
      Object state = values.tryRead(stored).orElse(null); // HistoryCheck reports a failure
      if (state != null && values.isReordered(stored, state)) {
        String name = DeclaredClasses.of(state).getName();
        findings.add(
            Incompatibility.of(
                    "%s has its elements in another order.\n    recorded: %s\n    now:      %s"
                        .formatted(name, values.text(stored), values.text(values.write(state))),
                    "In a rolling upgrade, old and new members would differ. A restart would"
                        + " reorder elements that are confirmed.",
                    "Keep the order, and reorder only in a handler after fromVersion(%d)."
                        .formatted(version + 1))
                .safeIf(
                    "no handler or query depends on the order",
                    StoredType.simpleName(name) + ".order"));
        return;
      }
    }
  }

  /**
   * Finds what the shapes do not show, such as a migration, a date format or another serializer.
   */
  private void checkBytes(RecordedValue stored) {
    Object value = values.tryRead(stored).orElse(null); // HistoryCheck reports a failure
    // A command may come back changed, so its example counts too.
    if (value == null
        || Stream.concat(Stream.of(value), examples.stream().filter(value.getClass()::isInstance))
            .anyMatch(candidate -> values.isWrittenAlike(stored, candidate))) {
      return;
    }
    String name = DeclaredClasses.of(value).getName();
    if (!classesWithNewFormat.add(name)) {
      return;
    }
    findings.add(
        Incompatibility.of(
                "%s is written with another serializer, manifest or format.\n    recorded: %s\n    now:      %s"
                    .formatted(name, values.text(stored), values.text(values.write(value))),
                "In a rolling upgrade, an old member would stop if it cannot read the new form.",
                "First release code that reads both forms and writes the old one. Write the new"
                    + " form in the release after that.")
            .safeIf("the released code reads the new form", StoredType.simpleName(name)));
  }
}

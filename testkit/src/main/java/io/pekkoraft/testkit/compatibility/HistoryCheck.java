package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.CheckedBuild.Replay;
import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the recorded commands and states still load, and give the recorded results. */
final class HistoryCheck {
  private static final String DIVERGES =
      "In a rolling upgrade, old and new members would differ, and those in the minority would stop"
          + " answering. After a restart, members would apply their logs again, and confirmed"
          + " results would change.";
  private static final String LOOK_ALIKE =
      "\n    They look alike, but their bytes differ, as with another class, serializer"
          + " or compression.";

  private final CheckedBuild build;
  private final RecordedBuild recorded;

  private HistoryCheck(CheckedBuild build, RecordedBuild recorded) {
    this.build = build;
    this.recorded = recorded;
  }

  /** Returns only the first difference, because it usually causes the others. */
  static Optional<Incompatibility> firstDifference(CheckedBuild build, RecordedBuild recorded) {
    HistoryCheck check = new HistoryCheck(build, recorded);
    return recorded.runs().stream()
        .flatMap(run -> Stream.ofNullable(check.of(run, new Replay(build, run.version()), true)))
        .findFirst()
        .or(() -> Optional.ofNullable(check.ofUpgrades()));
  }

  private @Nullable Incompatibility ofUpgrades() {
    Replay replay = new Replay(build, 1);
    for (RecordedRun run : recorded.upgrades()) {
      if (run.version() > 1) {
        replay.useVersion(run.version());
      }
      Incompatibility found = of(run, replay, run.version() == 1);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private @Nullable Incompatibility of(RecordedRun run, Replay replay, boolean isEmpty) {
    Incompatibility found =
        compareState(
            run.version(),
            run.empty(),
            replay.state(),
            (isEmpty ? "The empty state of version " : "The state after the switch to version ")
                + run.version(),
            isEmpty
                ? "Leave the empty state as it was. An added field must have the value there that"
                    + " it gets when a snapshot lacks it."
                : build.howToChangeBehavior(recorded.newestVersion() + 1));
    for (int i = 0; found == null && i < run.steps().size(); i++) {
      found = of(run.version(), run.steps().get(i), replay);
    }
    return found;
  }

  private @Nullable Incompatibility of(int version, Step step, Replay replay) {
    String command = "the command " + shown(step.command()) + " in version " + version;
    Step now;
    try {
      now = replay.apply(step.command());
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      return Incompatibility.of(
          "This build cannot apply " + command + ": " + cause(e),
          "A member with this build would stop at such a command in its log or in a backup.",
          build.howToStayReadable());
    }
    String remedy = build.howToChangeBehavior(recorded.newestVersion() + 1);
    if (!build.haveSameReply(step, now)) {
      return Incompatibility.of(
          "The reply to " + command + difference(step.reply(), now.reply()), DIVERGES, remedy);
    }
    Incompatibility found = compareRequests(version, step, now, command, remedy);
    return found != null
        ? found
        : compareState(version, step.state(), now.state(), "The state after " + command, remedy);
  }

  /**
   * Like a state, an effect or a timer's command is loaded first, because it may have a new field.
   */
  private @Nullable Incompatibility compareRequests(
      int version, Step step, Step now, String command, String remedy) {
    List<Request> loaded = new ArrayList<>();
    for (Request request : step.requests()) {
      try {
        loaded.add(
            request.hasValue()
                ? new Request(request.line(), build.reloaded(version, request.value()))
                : request);
      } catch (Exception e) { // Scala throws checked exceptions without declaring them
        return Incompatibility.of(
            "This build cannot load " + shown(request.value()) + ": " + cause(e),
            "A member with this build could not handle such a timer or effect that still waits.",
            build.howToStayReadable());
      }
    }
    int at = build.firstDifferentRequest(loaded, now.requests());
    if (at < 0) {
      return null;
    }
    return Incompatibility.of(
        "A timer or an effect of " + command + difference(text(step, at), text(now, at)),
        DIVERGES,
        remedy);
  }

  private String text(Step step, int position) {
    if (position >= step.requests().size()) {
      return "none";
    }
    Request request = step.requests().get(position);
    return request.line() + (request.hasValue() ? ": " + build.text(request.value()) : "");
  }

  /** Compares with the loaded state, which has the fields that were added since it was recorded. */
  private @Nullable Incompatibility compareState(
      int version, RecordedValue state, RecordedValue now, String subject, String remedy) {
    RecordedValue loaded;
    try {
      loaded = build.reloaded(version, state);
    } catch (Exception e) { // Scala throws checked exceptions without declaring them
      return Incompatibility.of(
          "This build cannot load the state " + shown(state) + ": " + cause(e),
          "A member with this build could not start from its snapshot or from a backup.",
          build.howToStayReadable());
    }
    if (build.areSame(loaded, now)) {
      return null;
    }
    String asLoaded =
        build.text(loaded).equals(build.text(state))
            ? ""
            : "\n    This build loads the recorded state as " + shown(loaded);
    return Incompatibility.of(subject + difference(state, now) + asLoaded, DIVERGES, remedy);
  }

  private String difference(RecordedValue before, RecordedValue now) {
    return difference(build.text(before), build.text(now));
  }

  private static String difference(String one, String other) {
    return " has changed.\n    recorded: %s\n    now:      %s%s"
        .formatted(
            ValueLines.excerpt(one, other),
            ValueLines.excerpt(other, one),
            one.equals(other) ? LOOK_ALIKE : "");
  }

  private String shown(RecordedValue value) {
    return ValueLines.excerpt(build.text(value));
  }

  private static String cause(Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.toString().lines().findFirst().orElseThrow();
  }
}

package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.compatibility.CheckedBuild.Replay;
import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a build against the text of a recording.
 *
 * @param findings empty if the build is safe
 * @param text the recording with what this build adds. It is only valid if the user accepts all
 *     findings
 * @param additions says what the recording lacks; empty if it is complete
 */
public record BuildVerdict(List<Incompatibility> findings, String text, List<String> additions) {
  /** An addition: examples have been added at the end of the list. */
  static final String NEW_EXAMPLES = "the new examples";

  /** An addition: the list of examples has changed in another way. */
  static final String OTHER_EXAMPLES = "the present examples";

  /**
   * An addition: a type has changed, or this kit sees more of it than the one that wrote the file.
   */
  static final String TYPES = "the present types";

  /**
   * @param recorded the text of the file, or null if there is none yet
   */
  public static BuildVerdict of(
      Replicated<?> definition,
      List<?> examples,
      @Nullable String recorded,
      ActorSystem<?> system) {
    return of(new ReplicatedBuild(definition, requireNonEmpty(examples), system), recorded);
  }

  /**
   * @param recorded the text of the file, or null if there is none yet
   */
  public static BuildVerdict of(
      Supplier<? extends StateMachine> newMachine,
      List<byte[]> examples,
      @Nullable String recorded) {
    return of(new BytesBuild(newMachine, requireNonEmpty(examples)), recorded);
  }

  private static <T> List<T> requireNonEmpty(List<T> examples) {
    if (examples.isEmpty()) {
      throw new IllegalArgumentException(
          "without examples nothing is checked: give commands that reach every branch of every"
              + " handler");
    }
    return examples;
  }

  private static BuildVerdict of(CheckedBuild build, @Nullable String text) {
    RecordedBuild recorded = text == null ? null : RecordingText.read(text);
    int newest = build.newMachine().newestVersion();
    List<RecordedRun> runs = new ArrayList<>(recorded == null ? List.of() : recorded.runs());
    List<Incompatibility> findings = new ArrayList<>();
    if (recorded != null) {
      findings.addAll(changes(build, newest, recorded));
    }
    findings.addAll(build.missingExamples(recorded));
    if (findings.stream().anyMatch(finding -> finding.waiver() == null)) {
      return new BuildVerdict(findings, "", List.of());
    }

    // A log can have a command of any version, so each version gets every example.
    List<String> additions = new ArrayList<>();
    for (int version = 1; version <= newest; version++) {
      List<RecordedValue> examples = build.examples(version);
      int end = 0;
      while (end < runs.size() && runs.get(end).version() <= version) {
        end++;
      }
      boolean isNew = end == 0 || runs.get(end - 1).version() < version;
      // An accepted change may alter the bytes, which the next check takes from the last run.
      boolean mayDiffer = end == runs.size() && !findings.isEmpty();
      if (isNew || mayDiffer || !hasCommands(build, runs.get(end - 1), examples)) {
        Replay replay = new Replay(build, version);
        RecordedRun run = replay.run(version, examples);
        if (version == newest) { // an earlier version must keep a bug that a later one corrects
          replay.failures.forEach((step, cause) -> {
            if (recorded == null || !hasStep(build, recorded, step)) {
              findings.add(failing(build.text(step.command()), cause));
            }
          });
        }
        if (!isNew && run.startsWith(runs.get(end - 1))) {
          runs.set(end - 1, run);
          additions.add(NEW_EXAMPLES);
        } else {
          runs.add(end, run);
          additions.add(isNew ? "version " + version : OTHER_EXAMPLES);
        }
      }
    }
    List<StoredType> types = build.types(runs, Format.PRESENT);
    Map<String, Incompatibility> unseen = build.unseen(types);
    // The first format has no accepted names, which is no reason to fail an unchanged program.
    boolean isUnchangedSinceFirstFormat =
        recorded != null
            && recorded.format() == Format.FIRST
            && additions.isEmpty()
            && StoredType.areAlike(recorded.types(), build.types(runs, Format.FIRST));
    if (recorded != null && !StoredType.areAlike(recorded.types(), types)) {
      additions.add(TYPES);
    }
    unseen.forEach((name, finding) -> {
      if (!isUnchangedSinceFirstFormat
          && (recorded == null || !recorded.unchecked().contains(name))) {
        findings.add(finding);
        additions.add(TYPES);
      }
    });
    List<RecordedRun> upgrades =
        build.upgrades(recorded == null ? List.of() : recorded.upgrades(), newest);
    String now =
        RecordingText.write(
            new RecordedBuild(
                Format.PRESENT,
                build.group(),
                build.contextVersion(),
                unseen.keySet(),
                types,
                runs,
                upgrades),
            build);
    return new BuildVerdict(findings, now, additions.stream().distinct().toList());
  }

  private static boolean hasStep(CheckedBuild build, RecordedBuild recorded, Step step) {
    return recorded.runs().stream()
        .flatMap(run -> run.steps().stream())
        .anyMatch(old ->
            old.reply().equals(step.reply()) && build.areSame(old.command(), step.command()));
  }

  private static Incompatibility failing(String example, String cause) {
    return Incompatibility.of(
        "The example %s fails: %s".formatted(example, cause),
        "Its sender would get an error, and later releases would have to keep that behavior.",
        "Correct the handler or the serializer, or refuse the command with Update.refuse. If the"
            + " handler is released, correct it in a new version.");
  }

  private static boolean hasCommands(
      CheckedBuild build, RecordedRun run, List<RecordedValue> examples) {
    List<RecordedValue> commands = run.commands();
    boolean areSame = commands.size() == examples.size();
    for (int i = 0; areSame && i < commands.size(); i++) {
      areSame = build.areSame(commands.get(i), examples.get(i));
    }
    return areSame;
  }

  private static List<Incompatibility> changes(
      CheckedBuild build, int newest, RecordedBuild recorded) {
    if (!recorded.group().equals(build.group())) {
      return List.of(
          Incompatibility.of(
              "The group is named '%s', and the file is for '%s'."
                  .formatted(build.group(), recorded.group()),
              "Members would form a new group with the empty state, and leave the old data unused.",
              "Keep the name, and give each definition a file of its own."));
    }
    if (newest < recorded.newestVersion()) {
      return List.of(
          Incompatibility.of(
              "The newest version is %d, and the file has version %d."
                  .formatted(newest, recorded.newestVersion()),
              "Once that version is in force, a member with this build would apply nothing.",
              "Keep the version. To undo it, add a further one that behaves as the old one did."));
    }
    List<Incompatibility> findings = new ArrayList<>(build.unreadableFor(recorded));
    HistoryCheck.firstDifference(build, recorded).ifPresent(findings::add);
    return findings;
  }
}

package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** A replicated state, with its serializers and the user's examples. */
final class ReplicatedBuild implements CheckedBuild {
  // Members compare only the kind of a failure, and not its text.
  private static final RecordedValue REFUSED = RecordedValue.of("refused", new byte[] {0});
  private static final RecordedValue FAILED = RecordedValue.of("failed", new byte[] {1});

  private final Replicated<?> definition;
  private final List<?> examples;
  private final ActorSystem<?> system;
  private final StoredValues values;

  ReplicatedBuild(Replicated<?> definition, List<?> examples, ActorSystem<?> system) {
    this.definition = definition;
    this.examples = examples;
    this.system = system;
    values = new StoredValues(system);
    Function<Object, byte[]> sender = ReplicatedInternals.commandWriter(definition, system);
    for (Object example : examples) {
      var unused = sender.apply(example); // refuses what a handle would refuse
    }
  }

  @Override
  public String group() {
    return definition.name();
  }

  @Override
  public StateMachine newMachine() {
    return definition.stateMachine(system);
  }

  @Override
  public List<RecordedValue> examples(int version) {
    return examples.stream()
        .filter(example -> since(example.getClass()) <= version)
        .map(values::write)
        .toList();
  }

  private int since(Class<?> command) {
    return ReplicatedInternals.versionNeededBy(definition, command);
  }

  @Override
  public byte[] inLog(RecordedValue command) {
    return ReplicatedInternals.commandWith(command.bytes());
  }

  @Override
  public RecordedValue reply(byte[] result) {
    byte[] bytes = ReplicatedInternals.replyIn(result);
    if (ReplicatedInternals.isWithheld(result)) {
      throw new AssertionError(notSafe(ReplicatedInternals.whyNoReplyIn(result)));
    }
    if (bytes == null) {
      return ReplicatedInternals.isRefusal(result) ? REFUSED : FAILED;
    }
    RecordedValue reply = RecordedValue.of("a value that cannot be read", bytes);
    return values.tryRead(reply).map(values::write).orElse(reply);
  }

  @Override
  public RecordedValue state(StateMachine machine) {
    // The recording has only the copy, so an edit of what the copy lacks would go unnoticed.
    CheckedState checked = (CheckedState) machine;
    checked.check();
    String finding = checked.finding().text();
    if (!finding.isEmpty()) {
      throw new AssertionError(notSafe(finding));
    }
    return values.write(ReplicatedInternals.copyOfState(machine));
  }

  private String notSafe(String why) {
    return "This build of '%s' is not safe: with the examples, %s".formatted(group(), why);
  }

  @Override
  public RecordedValue reloaded(int version, RecordedValue state) {
    return values.write(values.read(state));
  }

  @Override
  public boolean areSame(RecordedValue one, RecordedValue other) {
    return values.areSame(one, other);
  }

  @Override
  public List<StoredType> types(List<RecordedRun> runs) {
    List<Class<?>> commands = commandClasses(runs);
    Stream<Class<?>> replies =
        Stream.concat(
            commands.stream().flatMap(DeclaredClasses::repliesOf),
            classesIn(runs, run -> run.steps().stream().map(Step::reply).toList()));
    Stream<Class<?>> states =
        Stream.concat(DeclaredClasses.statesOf(definition), classesIn(runs, RecordedRun::states));
    List<StoredType> types = new ArrayList<>(types(Role.COMMAND, commands.stream()));
    types.addAll(types(Role.STATE, states));
    types.addAll(types(Role.REPLY, replies));
    return types;
  }

  private List<StoredType> types(Role role, Stream<Class<?>> classes) {
    return classes
        .distinct()
        .sorted(Comparator.comparing(Class::getName))
        .map(type ->
            new StoredType(
                role, type.getName(), role == Role.COMMAND ? since(type) : 1, values.shape(type)))
        .toList();
  }

  private List<Class<?>> commandClasses(List<RecordedRun> runs) {
    Stream<Class<?>> declared =
        ReplicatedInternals.commandTypes(definition).stream().flatMap(DeclaredClasses::concrete);
    return Stream.concat(declared, exampleClasses(runs)).filter(type -> since(type) > 0).toList();
  }

  private Stream<Class<?>> exampleClasses(List<RecordedRun> runs) {
    return Stream.concat(
        examples.stream().map(DeclaredClasses::of), classesIn(runs, RecordedRun::commands));
  }

  private Stream<Class<?>> classesIn(
      List<RecordedRun> runs, Function<RecordedRun, List<RecordedValue>> part) {
    return values
        .contents(runs.stream().flatMap(run -> part.apply(run).stream()))
        .map(DeclaredClasses::of);
  }

  @Override
  public List<Incompatibility> unreadableFor(RecordedBuild recorded) {
    return new ForwardCheck(this, examples, values, recorded).findings();
  }

  @Override
  public List<Incompatibility> missingExamples(List<RecordedRun> earlier) {
    List<Class<?>> present = exampleClasses(earlier).distinct().toList();
    List<String> missing =
        ReplicatedInternals.commandTypes(definition).stream()
            .flatMap(DeclaredClasses::leaves)
            .filter(type -> present.stream().noneMatch(type::isAssignableFrom))
            .map(Class::getName)
            .distinct()
            .toList();
    return missing.isEmpty()
        ? List.of()
        : List.of(
            Incompatibility.of(
                "There is no example of " + String.join(", ", missing) + ".",
                "An edit of the handler would go unnoticed until members differ.",
                "Add an example for each branch of the handler."));
  }

  @Override
  public String howToChangeBehavior(int nextVersion) {
    return ("Leave the handler, the class of its reply and the settings of the serializer as they"
            + " were, and add the new behavior after fromVersion(%d). If you have changed none of"
            + " these, the handler is not deterministic.")
        .formatted(nextVersion);
  }

  @Override
  public String howToStayReadable() {
    return "Keep the class with its name, its fields and its handler, even if nothing sends it any"
        + " more. Add new classes or fields beside the old ones.";
  }
}

package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** A replicated state, with its serializers and the user's examples. */
final class ReplicatedBuild implements CheckedBuild {
  // Members compare only the kind of a failure, and not its text.
  private static final RecordedValue REFUSED = RecordedValue.of(new byte[] {0});
  private static final RecordedValue FAILED = RecordedValue.of(new byte[] {1});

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
    return sorted(bytes);
  }

  @Override
  public @Nullable String failureIn(byte[] result) {
    return ReplicatedInternals.replyIn(result) != null || ReplicatedInternals.isRefusal(result)
        ? null
        : ReplicatedInternals.whyNoReplyIn(result);
  }

  private RecordedValue sorted(byte[] bytes) {
    RecordedValue value = RecordedValue.of(bytes);
    return values.tryRead(value).map(values::write).orElse(value);
  }

  @Override
  public void reportRequests(StateMachine machine, Consumer<Request> listener) {
    ReplicatedInternals.reportChanges(
        machine,
        changes -> changes.forEach(change -> listener.accept(Request.of(change, this::sorted))));
  }

  @Override
  public String text(RecordedValue value) {
    if (value.equals(REFUSED)) {
      return "refused";
    }
    return value.equals(FAILED) ? "failed" : values.text(value);
  }

  @Override
  public List<String> changes(RecordedValue before, RecordedValue now) {
    return values.changes(before, now);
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
  public RecordedValue reloaded(int version, RecordedValue value) {
    return values.write(values.read(value));
  }

  @Override
  public boolean areSame(RecordedValue one, RecordedValue other) {
    return values.areSame(one, other);
  }

  @Override
  public List<StoredType> types(List<RecordedRun> runs, Format format) {
    DeclaredClasses declared = new DeclaredClasses(format);
    Function<Class<?>, TypeShape> shapes = values.shapes(format);
    List<Class<?>> commands =
        Stream.concat(
                ReplicatedInternals.commandTypes(definition).stream().flatMap(declared::concrete),
                exampleClasses(runs))
            .filter(type -> since(type) > 0)
            .toList();
    List<StoredType> types = new ArrayList<>();
    for (Role role : Role.values()) {
      Stream<Class<?>> classes =
          switch (role) {
            case COMMAND -> commands.stream();
            case EFFECT ->
                Stream.concat(
                    ReplicatedInternals.effectTypes(definition).stream()
                        .flatMap(declared::concrete),
                    classesIn(runs, RecordedRun::effects));
            case STATE ->
                Stream.concat(declared.statesOf(definition), classesIn(runs, RecordedRun::states));
            case REPLY ->
                Stream.concat(
                    commands.stream().flatMap(declared::repliesOf),
                    classesIn(runs, RecordedRun::replies));
          };
      classes
          .distinct()
          .filter(type -> since(role, type) > 0)
          .sorted(Comparator.comparing(Class::getName))
          .map(type -> new StoredType(role, type.getName(), since(role, type), shapes.apply(type)))
          .forEachOrdered(types::add);
    }
    return types;
  }

  private int since(Role role, Class<?> type) {
    return switch (role) {
      case COMMAND -> since(type);
      case EFFECT -> ReplicatedInternals.versionOfEffect(definition, type);
      case STATE, REPLY -> 1;
    };
  }

  @Override
  public Map<String, Incompatibility> unseen(List<StoredType> types) {
    UnseenShapes unseen = new UnseenShapes(types);
    commandCases(Format.PRESENT)
        .filter(type -> !DeclaredClasses.isConcrete(type))
        .forEach(type -> unseen.add(type.getSimpleName(), "it has a handler, and is not sealed"));
    return unseen.byName();
  }

  private Stream<Class<?>> commandCases(Format format) {
    return ReplicatedInternals.commandTypes(definition).stream()
        .flatMap(new DeclaredClasses(format)::leaves);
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
  public List<Incompatibility> missingExamples(@Nullable RecordedBuild recorded) {
    List<Class<?>> present =
        exampleClasses(recorded == null ? List.of() : recorded.runs()).distinct().toList();
    // The first format has asked for no example of the cases of a Scala trait. Those that had none
    // when the file was converted need none.
    List<String> missing =
        commandCases(recorded == null ? Format.PRESENT : recorded.format())
            .filter(type -> present.stream().noneMatch(type::isAssignableFrom))
            .filter(
                type -> recorded == null || recorded.find(Role.COMMAND, type.getName()).isEmpty())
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

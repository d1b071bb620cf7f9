package io.pekkoraft.testkit.purity;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.replicated.ContextHandler;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedInternals.Origin;
import io.pekkoraft.replicated.Update;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds a command handler or an empty state that depends on a clock, a random number, the locale,
 * the time zone or the JVM's order of a set. A simulation cannot find those by running them,
 * because all its members share one JVM, and run within seconds.
 *
 * <p>The check follows values through the application's bytecode. It reports an impure value only
 * if it reaches the state, the reply, a timer or an effect, or decides about a refusal. Where it
 * cannot follow, as through reflection, it assumes that the code is pure.
 */
public final class HandlerPurity {
  /** Each round carries values one step further through the heap, or to another handler. */
  private static final int MOST_ROUNDS = 8;

  /** Bounds the time that one round spends on a handler. */
  private static final int MOST_STEPS = 200_000;

  /** The findings by the class of a definition, and then by its {@link #variant}. */
  private static final ClassValue<Map<List<?>, Optional<String>>> FINDINGS =
      new ClassValue<>() {
        @Override
        protected Map<List<?>, Optional<String>> computeValue(Class<?> type) {
          return new HashMap<>();
        }
      };

  /** A handler or the empty state, with the code that returns all that it produces. */
  private record Subject(String name, Supplier<Value> run) {}

  private final Flows flows;
  private final List<Subject> subjects = new ArrayList<>();
  private final Consumer<String> notes;

  HandlerPurity(Class<?> home, int mostSteps, Consumer<String> notes) {
    flows = new Flows(home, mostSteps);
    this.notes = notes;
  }

  /** Reports a {@link #finding} as an error of the application, which a test can expect. */
  public static void check(Replicated<?> definition, ApplicationErrors.Listener errors) {
    finding(definition)
        .map(IllegalStateException::new)
        .ifPresent(
            found -> errors.error("'" + definition.name() + "' is not deterministic", found));
  }

  /** Describes the first impurity of a definition, with its place and a remedy. */
  static synchronized Optional<String> finding(Replicated<?> definition) {
    Replicated<?> declared = ReplicatedInternals.declared(definition);
    List<Origin> origins = ReplicatedInternals.originsOf(declared);
    Class<?> home =
        origins.isEmpty() ? declared.getClass() : origins.getFirst().caller().getDeclaringClass();
    List<?> key =
        origins.isEmpty()
            ? variant(declared)
            : origins.stream()
                .map(one -> List.of(one.caller().toString(), variant(one.handler())))
                .toList();
    return FINDINGS
        .get(home)
        .computeIfAbsent(
            key,
            _ ->
                new HandlerPurity(home, MOST_STEPS, System.out::println)
                    .analyze(declared, origins));
  }

  /** Returns the flags of an object and the classes of its other fields, which select its code. */
  private static List<?> variant(Object real) {
    List<Object> parts = new ArrayList<>(List.of(real.getClass()));
    for (Class<?> type = real.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        Object value = Heap.realValue(real, field);
        parts.add(value == null ? "" : value instanceof Boolean ? value : value.getClass());
      }
    }
    return parts;
  }

  Optional<String> analyze(Replicated<?> definition, List<Origin> origins) {
    if (origins.isEmpty()) {
      addSubclass(definition);
    }
    origins.forEach(this::addFunction);
    long changes = -1;
    for (int round = 0; round < MOST_ROUNDS && changes != flows.heap.changes(); round++) {
      changes = flows.heap.changes();
      for (Subject subject : List.copyOf(subjects)) {
        var unused = flows.takeThrown();
        Impurity within = Heap.impurityWithin(flows.withOwnSteps(subject.name(), subject.run()));
        Impurity found = Impurity.either(within, flows.takeThrown());
        if (found != null) {
          return Optional.of(
              "%s depends on %s, through %s. So the members can compute different states. %s. %s"
                  .formatted(
                      subject.name(),
                      found.kind().cause,
                      found.origin(),
                      found.kind().remedy,
                      AcceptedOrigins.howToAccept(found)));
        }
        if (flows.unfinished.contains(subject.name())) {
          subjects.remove(subject);
        }
      }
    }
    for (String name : flows.unfinished) {
      notes.accept(
          "The test kit has overlooked that %s of '%s' is too large to be checked fully for clocks, random numbers and the like."
              .formatted(name, definition.name()));
    }
    return Optional.empty();
  }

  /** Runs the constructors and {@code handlers()}, and takes the handlers that this registers. */
  private void addSubclass(Replicated<?> definition) {
    Class<?> type = definition.getClass();
    Value self = flows.heap.ofReal(definition, "the definition");
    flows.code.methodsOf(type).stream()
        .filter(method -> method.name.equals(INIT_NAME))
        .forEach(method -> flows.enter(method, self));
    MethodCode empty = flows.code.resolve(type, "emptyState", MethodTypeDesc.of(CD_Object));
    if (empty != null) {
      subjects.add(new Subject("the empty state", () -> flows.enter(empty, self)));
    }
    MethodCode handlers =
        flows.code.resolve(
            type, "handlers", MethodTypeDesc.of(ClassDesc.of(Handlers.class.getName())));
    if (handlers != null) {
      flows.enter(handlers, self);
    }
    for (Call call : List.copyOf(flows.definitions.values())) {
      if (call.name().equals("onCommand")) {
        addHandler(call, Value.NOTHING);
      }
    }
  }

  /** Runs the method that has called {@code Replicated.of} or {@code fromVersion}. */
  private void addFunction(Origin origin) {
    StackWalker.StackFrame caller = origin.caller();
    MethodCode method =
        flows.code.resolve(
            caller.getDeclaringClass(),
            caller.getMethodName(),
            MethodTypeDesc.ofDescriptor(caller.getDescriptor()));
    if (method != null) {
      flows.enter(method, Value.UNKNOWN);
    }
    for (Call call : List.copyOf(flows.definitions.values())) {
      // The line is compared because a tool for coverage moves the instructions.
      if (call.site().run().method == method
          && call.site().run().method.line(call.site().at()) == caller.getLineNumber()
          && call.name().equals(origin.method())) {
        addHandler(call, flows.heap.ofReal(origin.handler(), "the handler"));
        if (call.name().equals("of")) {
          subjects.add(new Subject("the empty state", () -> call.arguments().get(1)));
        }
      }
    }
  }

  /** Adds the handler of a call whose last two arguments are a class of commands and a handler. */
  private void addHandler(Call call, Value real) {
    List<Value> arguments = call.arguments();
    List<ClassDesc> types = arguments.get(arguments.size() - 2).all(ClassDesc.class);
    Class<?> type = types.size() == 1 ? flows.code.load(types.getFirst()) : null;
    Class<?> function = flows.code.load(call.type().parameterList().getLast());
    Value state = Value.of(flows.heap.state);
    Value context = Value.of(Heap.newInput(HandlerContext.class));
    List<Value> operands =
        new ArrayList<>(
            List.of(arguments.getLast().or(real), state, Value.of(Heap.newInput(type))));
    List<ClassDesc> parameters = new ArrayList<>(Collections.nCopies(2, CD_Object));
    ClassDesc returned = CD_Object;
    if (function == ContextHandler.class) {
      operands.add(context);
      parameters.add(ClassDesc.of(HandlerContext.class.getName()));
      returned = ClassDesc.of(Update.class.getName());
    }
    // Each handler gets its own runs, even if a loop registers several.
    Site site =
        new Site(new MethodRun(flows, call.site().run().method), call.site().at(), null, null);
    Call handling =
        new Call(site, function, "apply", MethodTypeDesc.of(returned, parameters), operands);
    String name = type == null ? "a command handler" : "the handler of " + type.getSimpleName();
    subjects.add(new Subject(name, () -> flows.call(handling, true).or(state).or(context)));
  }
}

package io.pekkoraft.testkit.purity;

import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One analysis of a definition. It follows each call to the code that the call may run. */
final class Flows {
  final ApplicationCode code;
  final Heap heap;

  /** The calls that define a replicated state, by their run and their position in it. */
  final Map<List<Object>, Call> definitions = new LinkedHashMap<>();

  /** The names of the code whose analysis has run out of steps. */
  final Set<String> unfinished = new LinkedHashSet<>();

  private final LibraryCalls library = new LibraryCalls(this);
  private final Map<MethodCode, MethodRun> entries = new HashMap<>();
  private final Set<Class<?>> initialized = new HashSet<>();

  /** The lambdas that are running. A method reference can lead back to its own lambda. */
  private final Set<Instance> running = new HashSet<>();

  private final int mostSteps;
  private @Nullable Impurity thrown;
  private int stepsLeft;

  Flows(Class<?> home, int mostSteps) {
    this.mostSteps = mostSteps;
    code = new ApplicationCode(home);
    heap = new Heap(code, new AcceptedOrigins(home));
  }

  boolean takeStep() {
    return --stepsLeft >= 0;
  }

  /** Gives some code steps of its own, so that huge code keeps no other from being checked. */
  Value withOwnSteps(String name, Supplier<Value> run) {
    int outer = stepsLeft;
    stepsLeft = mostSteps;
    Value result = run.get();
    if (stepsLeft < 0) {
      unfinished.add(name);
    }
    stepsLeft = outer;
    return result;
  }

  void mayThrow(@Nullable Impurity cause) {
    thrown = Impurity.either(thrown, cause);
  }

  /** Returns the impurity that has decided about an exception since the last call. */
  @Nullable Impurity takeThrown() {
    Impurity cause = thrown;
    thrown = null;
    return cause;
  }

  /** Runs a method whose caller and arguments are unknown. */
  Value enter(MethodCode method, Value receiver) {
    List<Value> operands = new ArrayList<>(method.isStatic ? List.of() : List.of(receiver));
    operands.addAll(Collections.nCopies(method.type.parameterCount(), Value.UNKNOWN));
    MethodRun run = entries.computeIfAbsent(method, _ -> new MethodRun(this, method));
    return withOwnSteps(method.place(0), () -> run.run(operands, null, null));
  }

  /** Runs the static initializer of a class, once. */
  void initialize(Class<?> type) {
    if (initialized.add(type)) {
      Impurity before = thrown;
      code.methodsOf(type).stream()
          .filter(method -> method.name.equals(CLASS_INIT_NAME))
          .forEach(method -> enter(method, Value.NOTHING));
      thrown = before;
    }
  }

  /** Returns the result of a lambda expression, a concatenation, or a method of a record. */
  Value link(InvokeDynamicInstruction instruction, Site site, List<Value> operands) {
    MethodTypeDesc type = instruction.typeSymbol();
    Instance.Lambda lambda = Heap.lambdaOf(instruction);
    if (lambda == null) {
      String name = instruction.name().stringValue();
      return library.call(new Call(site, site.run().method.owner, name, type, operands));
    }
    Instance made = site.instance(code.load(type.returnType()), true);
    made.lambda = lambda;
    for (int i = 0; i < operands.size(); i++) {
      heap.add(made, i, operands.get(i));
    }
    return Value.of(made);
  }

  Value call(Call call, boolean isVirtual) {
    Class<?> owner = call.owner();
    if (owner == Handlers.class || owner == Replicated.class || owner == ReplicatedValue.class) {
      definitions.put(List.of(call.site().run(), call.site().at()), call);
      return Value.UNKNOWN;
    }
    Value result = isVirtual ? dispatch(call) : run(call, owner, call.operands());
    return result != null ? result : library.call(call);
  }

  /** Runs the application's code for each possible receiver. Returns null if there is none. */
  @Nullable Value dispatch(Call call) {
    Impurity choice = call.receiver().impurity();
    List<@Nullable Value> results = new ArrayList<>();
    Value inexact = Value.NOTHING;
    for (Instance one : call.receiver().instances()) {
      Value receiver = Value.of(one).dependingOn(choice);
      if (one.lambda != null) {
        // Scala calls specialized forms, such as apply$mcII$sp.
        if (call.name().startsWith(one.lambda.method().replaceFirst("\\$.*", ""))) {
          results.add(runLambda(call, one, one.lambda));
        }
      } else if (one.type != null && call.owner().isAssignableFrom(one.type)) {
        runOn(call, one.type, !one.isExact, receiver, results);
      } else if (one.input != null && one.type == null) {
        inexact = inexact.or(receiver);
      }
    }
    if (results.isEmpty() || !inexact.options().isEmpty()) {
      runOn(call, call.owner(), true, results.isEmpty() ? call.receiver() : inexact, results);
    }
    Value all = null;
    for (Value result : results) {
      all = result == null ? all : result.or(all == null ? Value.NOTHING : all);
    }
    return all == null ? null : all.dependingOn(choice);
  }

  private void runOn(
      Call call, Class<?> type, boolean orSubclass, Value receiver, List<@Nullable Value> results) {
    List<Value> operands = new ArrayList<>(call.operands());
    operands.set(0, receiver);
    if (code.isOwn(type)) {
      for (Class<?> one :
          orSubclass ? ApplicationCode.withPermitted(type).toList() : List.of(type)) {
        results.add(run(call, one, operands));
      }
    }
  }

  private @Nullable Value run(Call call, Class<?> type, List<Value> operands) {
    Site site = call.site();
    MethodCode target = code.isOwn(type) ? code.resolve(type, call.name(), call.type()) : null;
    MethodRun callee = target == null ? null : site.run().callee(site.at(), target);
    return callee == null ? null : callee.run(operands, site.condition(), site.loop());
  }

  private @Nullable Value runLambda(Call call, Instance instance, Instance.Lambda lambda) {
    DirectMethodHandleDesc body = lambda.body();
    List<Value> operands = new ArrayList<>();
    for (int i = 0; i < lambda.captures(); i++) {
      operands.add(instance.fields.getOrDefault(i, Value.UNKNOWN));
    }
    operands.addAll(call.arguments());
    if (operands.size() != body.invocationType().parameterCount() || !running.add(instance)) {
      return null;
    }
    Class<?> owner = code.load(body.owner());
    boolean isConstructor = body.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR;
    if (isConstructor) {
      operands.addFirst(Value.of(call.site().instance(owner, true)));
    }
    String name = isConstructor ? INIT_NAME : body.methodName();
    MethodTypeDesc type = MethodTypeDesc.ofDescriptor(body.lookupDescriptor());
    Value result =
        call(
            new Call(call.site(), owner, name, type, operands),
            body.kind().name().endsWith("VIRTUAL"));
    running.remove(instance);
    return isConstructor ? operands.getFirst() : result;
  }
}

package io.pekkoraft.testkit.purity;

import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Follows the values through one method, for one chain of callers. It takes every path, until the
 * values of its variables no longer grow.
 *
 * <p>If an impure value decides a branch, then all that is written or returned before the paths
 * meet again is impure too. A branch that only writes a log line therefore has no consequence.
 */
final class MethodRun {
  /** The place where the paths from an impure branch meet. An operand above the depth is impure. */
  private record Meeting(int depth, Impurity cause) {}

  /** A loop over an unordered set, whose present element is in the given variable. */
  private record Loop(BitSet body, int variable, Impurity order) {}

  /** Further chains of callers share the last run, because their number can be exponential. */
  private static final int MOST_RUNS_OF_METHOD = 32;

  final MethodCode method;
  private final Flows flows;

  /** The runs of all methods that are reached from the same handler or other entry. */
  private final Map<MethodCode, List<MethodRun>> family;

  private final Map<List<Object>, MethodRun> callees = new HashMap<>();
  private final Map<List<Object>, Instance> instances = new HashMap<>();

  /** The variables and then the operands before each instruction that has been reached. */
  private final Map<Integer, List<Value>> frames = new HashMap<>();

  private final Map<Integer, Impurity> conditions = new HashMap<>();
  private final Map<Integer, Meeting> meetings = new HashMap<>();
  private final Map<Integer, Loop> loops = new HashMap<>();
  private final BitSet reached = new BitSet();
  private final BitSet open = new BitSet();
  private @Nullable Impurity outerCondition;
  private @Nullable Impurity outerLoop;
  private boolean isRunning;
  private long heapChanges = -1;
  private Value result = Value.NOTHING;

  /** The variables and operands of the present instruction. A long or a double takes two places. */
  private List<Value> frame = new ArrayList<>();

  MethodRun(Flows flows, MethodCode method) {
    this(flows, method, new HashMap<>());
  }

  private MethodRun(Flows flows, MethodCode method, Map<MethodCode, List<MethodRun>> family) {
    this.flows = flows;
    this.method = method;
    this.family = family;
  }

  /** Returns the run of a method that an instruction calls, or null if the call is recursive. */
  @Nullable MethodRun callee(int at, MethodCode target) {
    List<MethodRun> runs = family.computeIfAbsent(target, _ -> new ArrayList<>());
    if (runs.stream().anyMatch(run -> run.isRunning)) {
      return null;
    }
    return callees.computeIfAbsent(
        List.of(at, target),
        _ -> {
          if (runs.size() < MOST_RUNS_OF_METHOD) {
            runs.add(new MethodRun(flows, target, family));
          }
          return runs.getLast();
        });
  }

  Instance instanceAt(int at, @Nullable Class<?> type, boolean isExact) {
    return instances.computeIfAbsent(
        List.of(at, Optional.ofNullable(type), isExact), _ -> new Instance(type, isExact));
  }

  /** Returns all that the method may return, for these operands and those of earlier calls. */
  Value run(List<Value> operands, @Nullable Impurity condition, @Nullable Impurity loop) {
    boolean isNew =
        (outerCondition == null && condition != null) || (outerLoop == null && loop != null);
    outerCondition = Impurity.either(outerCondition, condition);
    outerLoop = Impurity.either(outerLoop, loop);
    if (isNew || heapChanges != flows.heap.changes()) {
      open.or(reached);
    }
    heapChanges = flows.heap.changes();
    List<Value> variables = new ArrayList<>(Collections.nCopies(method.locals, Value.NOTHING));
    int slot = 0;
    for (int i = 0; i < operands.size(); i++) {
      variables.set(slot, operands.get(i));
      int parameter = method.isStatic ? i : i - 1;
      slot += parameter < 0 ? 1 : size(method.type.parameterType(parameter));
    }
    flowTo(0, variables);
    isRunning = true;
    for (int at = open.nextSetBit(0); at >= 0 && flows.takeStep(); at = open.nextSetBit(0)) {
      open.clear(at);
      step(at);
    }
    isRunning = false;
    return result;
  }

  private void flowTo(int at, List<Value> values) {
    List<Value> old = frames.get(at);
    List<Value> both = new ArrayList<>(values);
    for (int i = 0; old != null && i < both.size(); i++) {
      both.set(i, old.get(i).or(both.get(i)));
    }
    if (!both.equals(old)) {
      frames.put(at, both);
      reached.set(at);
      open.set(at);
    }
  }

  private void step(int at) {
    frame = new ArrayList<>(Objects.requireNonNull(frames.get(at)));
    Meeting meeting = meetings.get(at);
    if (meeting != null && meeting.depth() < frame.size()) {
      frame.subList(meeting.depth(), frame.size()).replaceAll(v -> v.dependingOn(meeting.cause()));
    }
    for (ExceptionCatch handler : method.catchesAround(at)) {
      List<Value> caught = new ArrayList<>(frame.subList(0, method.locals));
      caught.add(Value.UNKNOWN);
      flowTo(method.position(handler.handler()), caught);
    }
    Site site = new Site(this, at, outerCondition, outerLoop).under(conditions.get(at), null);
    for (Loop loop : loops.values()) {
      site = site.under(null, loop.body().get(at) ? loop.order() : null);
    }
    List<Integer> next = method.successors(at);
    if (next.size() > 1) {
      next = branch(at, next);
    } else {
      execute(method.instructions.get(at), site);
    }
    next.forEach(one -> flowTo(one, frame));
  }

  private void execute(Instruction instruction, Site site) {
    int at = site.at();
    Impurity condition = conditions.get(at);
    switch (instruction) {
      case LoadInstruction load ->
          push(frame.get(load.slot()).dependingOn(chosenByOrder(at, load.slot())), load.typeKind());
      case StoreInstruction store ->
          frame.set(store.slot(), pop(store.typeKind()).dependingOn(condition));
      case IncrementInstruction add ->
          frame.set(add.slot(), frame.get(add.slot()).derived().dependingOn(condition));
      case ConstantInstruction constant -> {
        boolean isNull = constant.opcode() == Opcode.ACONST_NULL;
        push(Value.of(isNull ? Value.Mark.NULL : constant.constantValue()), constant.typeKind());
      }
      case ConvertInstruction convert -> push(pop(convert.fromType()).derived(), convert.toType());
      case OperatorInstruction operator -> compute(operator);
      case StackInstruction _ -> shuffle(instruction.opcode());
      case TypeCheckInstruction _ ->
          frame.add(instruction.opcode() == Opcode.CHECKCAST ? pop() : pop().derived());
      case NewObjectInstruction made ->
          frame.add(Value.of(site.instance(flows.code.load(made.className().asSymbol()), true)));
      case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ -> newArray(site, 1);
      case NewMultiArrayInstruction array -> newArray(site, array.dimensions());
      case ArrayLoadInstruction load -> {
        Value index = pop();
        Value array = pop();
        Value element = flows.heap.contents(array).or(index.derived());
        push(element.dependingOn(SetOrders.of(array)), load.typeKind());
      }
      case ArrayStoreInstruction store -> {
        Value element = pop(store.typeKind()).or(pop().derived());
        flows.heap.addContents(pop(), element.dependingOn(site.condition()));
      }
      case FieldInstruction access -> access(access, site);
      case InvokeInstruction invoke -> invoke(invoke, site);
      case InvokeDynamicInstruction dynamic -> {
        List<Value> operands = popOperands(dynamic.typeSymbol(), false);
        push(flows.link(dynamic, site, operands), TypeKind.from(dynamic.typeSymbol().returnType()));
      }
      case ReturnInstruction exit ->
          result = result.or(pop(exit.typeKind()).dependingOn(condition));
      case ThrowInstruction _ -> mayThrow(at, method.alwaysThrows() ? site.condition() : condition);
      case MonitorInstruction _ -> pop();
      default -> {}
    }
  }

  /** Notes that an impure value decides about an exception, which refuses a command. */
  void mayThrow(int at, @Nullable Impurity cause) {
    if (method.catchesAround(at).stream().allMatch(one -> one.catchType().isEmpty())) {
      flows.mayThrow(cause);
    }
  }

  // --- branches and loops

  /** Takes the operands of a branch, and returns those of its successors that are possible. */
  private List<Integer> branch(int at, List<Integer> next) {
    Instruction instruction = method.instructions.get(at);
    Opcode opcode = instruction.opcode();
    Value tested = opcode.name().startsWith("IF_") ? pop().or(pop()) : pop();
    Impurity cause = tested.impurity();
    if (cause != null) {
      int meeting = method.meetingPoint(at);
      meetings.putIfAbsent(meeting, new Meeting(frame.size(), cause));
      BitSet decided = method.between(at, meeting);
      if (decided.stream().anyMatch(one -> !conditions.containsKey(one))) {
        decided.stream().forEach(one -> conditions.putIfAbsent(one, cause));
        open.or(reached);
        open.clear(at);
      }
      return next;
    }
    boolean isZero = tested.equals(Value.of(0));
    if ((opcode == Opcode.IFEQ || opcode == Opcode.IFNE)
        && (isZero || tested.equals(Value.of(1)))) {
      return List.of(next.get(isZero == (opcode == Opcode.IFEQ) ? 1 : 0));
    }
    // A constructor's default for a missing argument counts only if a caller passes null.
    if ((opcode == Opcode.IFNULL || opcode == Opcode.IFNONNULL)
        && method.name.equals(ConstantDescs.INIT_NAME)
        && !tested.options().contains(Value.Mark.NULL)) {
      return List.of(next.get(opcode == Opcode.IFNONNULL ? 1 : 0));
    }
    return next;
  }

  /** Notes that an instruction takes the next element of an unordered set, if it is in a loop. */
  boolean beginsLoop(int at, Impurity order) {
    if (!loops.containsKey(at)) {
      BitSet body = method.loopAround(at);
      if (!body.get(at) || !asksForMore(body, at)) {
        return false;
      }
      int variable =
          method.instructions.stream()
              .skip(at)
              .limit(4) // the call, a cast, an unboxing and the store
              .filter(StoreInstruction.class::isInstance)
              .mapToInt(store -> ((StoreInstruction) store).slot())
              .findFirst()
              .orElse(-1);
      boolean isLookup = body.stream().anyMatch(method::testsEquality);
      loops.put(at, new Loop(body, isLookup ? -1 : variable, order));
      open.or(reached);
    }
    return true;
  }

  private boolean asksForMore(BitSet body, int before) {
    return body.stream()
        .anyMatch(at ->
            at < before
                && method.instructions.get(at) instanceof InvokeInstruction call
                && call.name().equalsString("hasNext"));
  }

  /** Returns the order that has chosen a loop's element, if it is used while leaving that loop. */
  private @Nullable Impurity chosenByOrder(int at, int variable) {
    for (Map.Entry<Integer, Loop> entry : loops.entrySet()) {
      Loop loop = entry.getValue();
      int start = loop.body().nextSetBit(0);
      if (loop.variable() == variable
          && !loop.body().get(at)
          && method.between(entry.getKey(), start).get(at)
          && !method.between(start, entry.getKey()).get(at)) {
        return loop.order();
      }
    }
    return null;
  }

  // --- other instructions

  private void compute(OperatorInstruction operator) {
    String name = operator.opcode().name();
    TypeKind kind = operator.typeKind();
    if (operator.opcode() == Opcode.ARRAYLENGTH) {
      frame.add(pop().derived());
    } else if (name.endsWith("NEG")) {
      push(pop(kind).derived(), kind);
    } else {
      Value right = pop(name.contains("SH") ? TypeKind.INT : kind);
      push(pop(kind).or(right).derived(), name.contains("CMP") ? TypeKind.INT : kind);
    }
  }

  private void shuffle(Opcode opcode) {
    int top = frame.size();
    switch (opcode) {
      case POP -> pop();
      case POP2 -> pop(TypeKind.LONG);
      case SWAP -> Collections.swap(frame, top - 1, top - 2);
      default -> {
        int copied = opcode.name().startsWith("DUP2") ? 2 : 1;
        int skipped = opcode.name().endsWith("X2") ? 2 : opcode.name().endsWith("X1") ? 1 : 0;
        frame.addAll(top - copied - skipped, List.copyOf(frame.subList(top - copied, top)));
      }
    }
  }

  private void newArray(Site site, int dimensions) {
    Value array = Value.of(site.instance(null, false));
    for (int i = 0; i < dimensions; i++) {
      array = array.dependingOn(pop().impurity());
    }
    frame.add(array);
  }

  private void access(FieldInstruction access, Site site) {
    Opcode opcode = access.opcode();
    TypeKind kind = TypeKind.from(access.typeSymbol());
    boolean isWrite = opcode == Opcode.PUTFIELD || opcode == Opcode.PUTSTATIC;
    Value written = isWrite ? pop(kind) : Value.NOTHING;
    Field field = flows.code.field(access.owner().asSymbol(), access.name().stringValue());
    boolean isStatic = opcode == Opcode.GETSTATIC || opcode == Opcode.PUTSTATIC;
    Value owner = isStatic ? Value.of(flows.heap.statics) : pop();
    if (isStatic && field != null) {
      flows.initialize(field.getDeclaringClass());
    }
    if (!isWrite) {
      push(field == null ? Value.UNKNOWN : flows.heap.read(owner, field), kind);
    } else if (field != null) {
      flows.heap.write(
          owner, field, written.dependingOn(site.condition()).dependingOn(owner.impurity()));
    }
  }

  private void invoke(InvokeInstruction invoke, Site site) {
    Opcode opcode = invoke.opcode();
    MethodTypeDesc type = invoke.typeSymbol();
    List<Value> operands = popOperands(type, opcode != Opcode.INVOKESTATIC);
    Class<?> owner = flows.code.load(invoke.owner().asSymbol());
    Call call = new Call(site, owner, invoke.name().stringValue(), type, operands);
    boolean isVirtual = opcode == Opcode.INVOKEVIRTUAL || opcode == Opcode.INVOKEINTERFACE;
    push(flows.call(call, isVirtual), TypeKind.from(type.returnType()));
  }

  private List<Value> popOperands(MethodTypeDesc type, boolean hasReceiver) {
    List<Value> operands = new ArrayList<>();
    type.parameterList().reversed().forEach(one -> operands.add(pop(TypeKind.from(one))));
    if (hasReceiver) {
      operands.add(pop());
    }
    return operands.reversed();
  }

  private static int size(ClassDesc type) {
    return TypeKind.from(type).slotSize();
  }

  private void push(Value value, TypeKind kind) {
    frame.addAll(Collections.nCopies(kind.slotSize(), value));
  }

  private Value pop() {
    return frame.removeLast();
  }

  private Value pop(TypeKind kind) {
    Value value = Value.NOTHING;
    for (int i = 0; i < kind.slotSize(); i++) {
      value = pop();
    }
    return value;
  }
}

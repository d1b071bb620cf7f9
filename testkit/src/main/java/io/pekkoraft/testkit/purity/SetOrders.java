package io.pekkoraft.testkit.purity;

import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.testkit.purity.Impurity.Kind;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.MethodTypeDesc;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the order of a set or map through one call of a library. Each JVM gives {@code Set.of}
 * and its relatives another order, and likewise a hash table whose keys have identity hash codes.
 *
 * <p>Most uses of such a set are harmless, so only two kinds count: taking an element by its
 * position, and keeping the order in a list or a text. A search by equality is assumed to have at
 * most one match.
 */
record SetOrders(Flows flows, Call call) {
  private static final Pattern UNORDERED =
      Pattern.compile(
          "java.util.Set\\.of\\(Object(,|\\[).*|java.util.Map\\.of\\((Object,){3}.*"
              + "|java.util.(Set|Map)\\.(copyOf|ofEntries).*"
              + "|java.util.stream.Collectors\\.toUnmodifiable(Set|Map).*");
  private static final Pattern BY_POSITION =
      Pattern.compile("limit|skip|(take|drop)While|(get|remove|poll|peek)(First|Last)|indexOf");

  /** Returns null if the collection may also be one with a fixed order, as in a mixed map. */
  static @Nullable Impurity of(Value collection) {
    Impurity found = null;
    for (Instance one : collection.instances()) {
      if (one.isExact && one.order == null) {
        return null;
      }
      found = Impurity.either(found, one.disorder());
    }
    return found;
  }

  /**
   * Marks the objects that take over an order. Returns the order if the result depends on it.
   *
   * @param sources the receiver, and the arguments whose elements the method takes
   * @param made the object that the call creates
   */
  @Nullable Impurity follow(List<Value> sources, Value made, Class<?> returned) {
    String name = call.name();
    Class<?> owner = call.owner();
    Impurity order = null;
    for (Value source : sources) {
      order = Impurity.either(order, of(source));
    }
    if (UNORDERED.matcher(call.signature()).matches()) {
      mark(made, call.impurity(Kind.ORDER), false);
    } else if (name.equals("sort") && !call.operands().isEmpty()) {
      call.operands().getFirst().instances().forEach(list -> list.isSorted = true);
    } else if (name.matches("add|addAll|addLast|append|offer|push|put|merge|computeIfAbsent")) {
      insert(order);
    } else if (owner == HandlerContext.class && name.equals("effect")) {
      return loopUnlessLookup();
    } else if (returned == String.class) {
      return order != null && name.equals("join") ? order : ofTexts();
    } else if (order == null || name.equals("sorted") || isOnlyCounted()) {
      return null;
    } else if (name.equals("next")) {
      return call.site().run().beginsLoop(call.site().at(), order) ? null : order;
    } else if (name.startsWith("find")) {
      return isLookup() ? null : order;
    } else if (BY_POSITION.matcher(name).matches()
        || (name.matches("get|poll|peek|pop") && isSequence(owner))) {
      return order;
    } else if (name.equals("collect")) {
      return collect(made);
    } else {
      Class<?> type = call.isConstructor() ? owner : returned;
      if (isSequence(type)
          || BaseStream.class.isAssignableFrom(type)
          || type == LinkedHashSet.class
          || type == LinkedHashMap.class
          || name.startsWith("unmodifiable")) {
        mark(made, order, isSequence(type));
        boolean isLookup = isLookup() || (name.equals("filter") && testsEquality());
        made.instances().forEach(stream -> stream.isLookup = isLookup);
      }
    }
    return null;
  }

  private void insert(@Nullable Impurity order) {
    Impurity loop = call.site().loop();
    List<Instance> receivers = call.receiver().instances();
    if (receivers.size() != 1 || call.arguments().isEmpty()) {
      return;
    }
    Instance target = receivers.getFirst();
    if (target.type == HashSet.class || target.type == HashMap.class) {
      if (ImpureCalls.hasIdentityHash(call.arguments().getFirst())) {
        mark(call.receiver(), call.impurity(Kind.ORDER), false);
      }
    } else if (target.type != null && isSequence(target.type)) {
      // A list in an input may belong to the present element, as may one that the loop creates.
      boolean outlivesLoop = target.createdInLoop == null && target.input == null;
      Impurity ofState = target.isFieldOfState ? loopUnlessLookup() : null;
      mark(call.receiver(), Impurity.either(order, outlivesLoop ? loop : ofState), true);
    }
  }

  private @Nullable Impurity loopUnlessLookup() {
    return testsEquality(call.site().run().method) ? null : call.site().loop();
  }

  /** Returns whether the call picks elements of which the next call takes only the number. */
  private boolean isOnlyCounted() {
    return call.name().matches("find(Any|First)|limit|skip")
        && call.site().run().method.instructions.get(call.site().at() + 1)
            instanceof InvokeInstruction next
        && next.name().stringValue().matches("isPresent|isEmpty|count");
  }

  /** Returns the order of a collection that is turned into a text. */
  private @Nullable Impurity ofTexts() {
    Value printed = Value.anyOf(call.operands());
    if (call.name().startsWith("format")) {
      printed = flows.heap.contents(printed);
    }
    return printed.instances().stream()
        .filter(_ -> call.name().matches("toString|valueOf|makeConcat.*|format.*"))
        .flatMap(one -> Stream.ofNullable(one.disorder()))
        .findFirst()
        .orElse(null);
  }

  private @Nullable Impurity collect(Value made) {
    Impurity order = of(call.receiver());
    for (Instance collector : call.arguments().getFirst().instances()) {
      if (collector.madeBy.equals("joining")) {
        return order;
      }
      boolean isList = collector.madeBy.endsWith("List");
      mark(made, isList ? order : collector.order, isList);
    }
    return null;
  }

  private boolean isLookup() {
    return call.receiver().instances().stream().anyMatch(one -> one.isLookup);
  }

  private boolean testsEquality() {
    for (Instance predicate : call.arguments().getFirst().instances()) {
      if (predicate.lambda != null && predicate.lambda.captures() > 0) {
        var body = predicate.lambda.body();
        MethodCode code =
            flows.code.resolve(
                flows.code.load(body.owner()),
                body.methodName(),
                MethodTypeDesc.ofDescriptor(body.lookupDescriptor()));
        return code == null ? body.methodName().startsWith("equals") : testsEquality(code);
      }
    }
    return false;
  }

  private static boolean testsEquality(MethodCode code) {
    return IntStream.range(0, code.instructions.size()).anyMatch(code::testsEquality);
  }

  private static boolean isSequence(Class<?> type) {
    return type.isArray()
        || List.class.isAssignableFrom(type)
        || Deque.class.isAssignableFrom(type)
        || type == Queue.class
        || type == StringBuilder.class
        || type == StringJoiner.class;
  }

  private void mark(Value collection, @Nullable Impurity order, boolean isSequence) {
    collection.instances().forEach(one -> flows.heap.disorder(one, order, isSequence));
  }
}

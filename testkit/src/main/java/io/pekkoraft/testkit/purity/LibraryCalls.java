package io.pekkoraft.testkit.purity;

import io.pekkoraft.replicated.Update;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Collector;
import org.jspecify.annotations.Nullable;
import scala.collection.IterableOnce;

/**
 * Guesses what a method does whose code is not read. Its result depends on its operands, it calls
 * the functions that it is given, and it changes its receiver only if its name says so. A logger or
 * a metric thus takes an impure value without passing it on.
 */
final class LibraryCalls {
  private static final Pattern CHANGES_RECEIVER =
      Pattern.compile(
          "<init>|(add|put|set|remove|append|insert|merge|compute|offer|push|poll|pop|clear|replace"
              + "|retain|sort|increment|decrement|getAnd|accumulate|write|subtract|prepend|enqueue"
              + "|dequeue|startTimer|cancelTimer)([A-Z]\\w*)?|update|effect|\\w+InPlace|.*\\$eq");
  private static final Pattern CHANGES_ARGUMENT =
      Pattern.compile(
          "java.util.(Collections|Arrays)\\.(shuffle|sort|fill|addAll|swap|rotate).*"
              + "|.*\\.nextBytes.*");
  private static final Pattern VIEW =
      Pattern.compile(
          "keySet|values|entrySet|(listI|i)terator|reversed|sub(List|Map|Set)"
              + "|(head|tail|descending)(Map|Set)");
  private static final Pattern CHECK =
      Pattern.compile("orElseThrow|require|checkArgument|checkState|isTrue");

  private final Flows flows;
  private final Map<Class<?>, List<Method>> abstractMethods = new HashMap<>();

  LibraryCalls(Flows flows) {
    this.flows = flows;
  }

  Value call(Call call) {
    Heap heap = flows.heap;
    Value receiver = call.receiver();
    if (call.hasReceiver()
        && isContainer(call.owner())
        && call.arguments().isEmpty()
        && VIEW.matcher(call.name()).matches()) {
      return receiver;
    }
    if (call.owner() == Update.class && call.name().equals("refuse")) {
      return Value.UNKNOWN; // members do not compare the reasons
    }
    // A formatter that is given a locale forgets the default one.
    Value parts =
        call.name().matches("withLocale|localizedBy") ? Value.NOTHING : heap.contents(receiver);
    List<Value> containers = new ArrayList<>(List.of(receiver));
    for (int i = 0; i < call.arguments().size(); i++) {
      Value argument = call.arguments().get(i);
      Class<?> type = flows.code.load(call.type().parameterType(i));
      if (isContainer(type)) {
        containers.add(argument);
      } else if (i == 0 && type == Object.class && Map.class.isAssignableFrom(call.owner())) {
        // A key is never the value that a lookup returns, and that its caller may change.
        argument = Value.UNKNOWN.dependingOn(Heap.impurityWithin(argument));
      }
      parts = parts.or(isContainer(type) ? heap.contents(argument) : argument);
    }
    parts = parts.or(callFunctions(call, parts)).dependingOn(ImpureCalls.of(call, heap));

    Class<?> type = flows.code.load(call.type().returnType());
    Value made = Value.UNKNOWN;
    if (!isPlain(type)) {
      Instance instance = call.site().instance(null, false);
      instance.madeBy = call.name();
      made = Value.of(instance);
      heap.addContents(made, parts);
    }
    Value ordered = call.isConstructor() ? receiver : made;
    Impurity ofOrder = new SetOrders(flows, call).follow(containers, ordered, type);
    parts = parts.dependingOn(ofOrder);
    boolean isChanging = change(call, parts.dependingOn(call.site().condition()));
    if (CHECK.matcher(call.name()).matches() && !call.operands().isEmpty()) {
      int tested = call.name().equals("orElseThrow") || !call.hasReceiver() ? 0 : 1;
      call.operands().stream()
          .skip(tested)
          .limit(1)
          .forEach(test -> call.site().run().mayThrow(call.site().at(), test.impurity()));
    }

    if (type == String.class) {
      return made.dependingOn(Heap.impurityWithin(parts));
    } else if (type == Object.class && !call.name().equals("collect")) {
      return made.or(parts); // an element, because a type parameter is erased to Object
    }
    return (isChanging && type == call.owner() ? receiver : made).dependingOn(parts.impurity());
  }

  /** Stores the values in the object that the call changes. Returns whether it is the receiver. */
  private boolean change(Call call, Value stored) {
    if (CHANGES_ARGUMENT.matcher(call.signature()).matches()) {
      flows.heap.addContents(call.arguments().getFirst(), stored);
      return false;
    }
    boolean isChanging =
        call.isConstructor()
            || (!isPlain(call.owner()) && CHANGES_RECEIVER.matcher(call.name()).matches());
    if (isChanging) {
      call.receiver().instances().stream()
          .filter(one -> one.mayBe(call.owner()))
          .forEach(one -> flows.heap.addContents(Value.of(one), stored));
    }
    return isChanging && call.hasReceiver();
  }

  /** Calls each function among the arguments with the given values, and returns their results. */
  private Value callFunctions(Call call, Value given) {
    Impurity loop = call.name().startsWith("forEach") ? SetOrders.of(call.receiver()) : null;
    Site site = call.site().under(call.receiver().impurity(), loop);
    Value results = Value.NOTHING;
    for (int i = 0; i < call.arguments().size(); i++) {
      Class<?> type = flows.code.load(call.type().parameterType(i));
      Method method = functionOf(type);
      if (method != null) {
        List<Value> operands = new ArrayList<>(List.of(call.arguments().get(i)));
        operands.addAll(Collections.nCopies(method.getParameterCount(), given.or(Value.UNKNOWN)));
        var signature =
            MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .describeConstable()
                .orElseThrow();
        Value result = flows.dispatch(new Call(site, type, method.getName(), signature, operands));
        results = result == null ? results : results.or(result);
      }
    }
    return results;
  }

  /** Returns the method of a functional interface, or null for any other type. */
  private @Nullable Method functionOf(Class<?> type) {
    if (!type.isInterface() || isContainer(type)) {
      return null;
    }
    List<Method> methods =
        abstractMethods.computeIfAbsent(
            type,
            _ ->
                Arrays.stream(type.getMethods())
                    .filter(method -> Modifier.isAbstract(method.getModifiers()))
                    .filter(method -> !method.getName().equals("equals"))
                    .toList());
    return methods.size() == 1 ? methods.getFirst() : null;
  }

  /** Returns whether a method takes the elements of such an argument, rather than the argument. */
  private static boolean isContainer(Class<?> type) {
    return type.isArray()
        || Iterable.class.isAssignableFrom(type)
        || Map.class.isAssignableFrom(type)
        || BaseStream.class.isAssignableFrom(type)
        || IterableOnce.class.isAssignableFrom(type)
        || type == Collector.class;
  }

  /** Returns whether the values of a type are immutable, and contain no object of the user. */
  private static boolean isPlain(Class<?> type) {
    return type.isPrimitive()
        || type == String.class
        || MethodType.methodType(type).hasWrappers()
        || (type.getName().matches("java\\.(time|math)\\.\\w+|scala\\.math\\..*")
            && !InstantSource.class.isAssignableFrom(type));
  }
}

package io.pekkoraft.testkit.purity;

import io.pekkoraft.testkit.purity.Impurity.Kind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of all objects of one analysis. A write adds to what a field may hold, and removes
 * nothing, so repeated runs of the same code come to rest.
 */
final class Heap {
  /** The key for all that an array or an object of a library contains. */
  private static final String CONTENTS = "contents";

  /** The state that handlers are given. They share it, as they do in a group. */
  final Instance state = newInput(null);

  final Instance statics = new Instance(null, false);

  final AcceptedOrigins accepted;

  private final ApplicationCode code;
  private final IdentityHashMap<Object, Instance> realObjects = new IdentityHashMap<>();
  private long changes;

  Heap(ApplicationCode code, AcceptedOrigins accepted) {
    this.code = code;
    this.accepted = accepted;
  }

  static Instance newInput(@Nullable Class<?> type) {
    Instance input = new Instance(type, false);
    input.input = input;
    return input;
  }

  /** Returns a number that grows with each change. */
  long changes() {
    return changes;
  }

  void add(Instance owner, Object key, Value value) {
    Value old = owner.fields.getOrDefault(key, Value.NOTHING);
    Value both = old.or(value);
    if (!both.equals(old)) {
      owner.fields.put(key, both);
      changes++;
    }
  }

  void disorder(Instance collection, @Nullable Impurity cause, boolean isSequence) {
    if (collection.order == null && accepted.unlessAccepted(cause) != null) {
      collection.order = cause;
      collection.isSequence = isSequence;
      changes++;
    }
  }

  Value contents(Value container) {
    Value all = Value.NOTHING.dependingOn(container.impurity());
    for (Instance one : container.instances()) {
      all = all.or(one.fields.getOrDefault(CONTENTS, Value.NOTHING));
      if (one.input != null) {
        all = all.or(Value.of(partOf(one.input, CONTENTS, null)));
      }
    }
    return all;
  }

  void addContents(Value container, Value added) {
    container.instances().forEach(one -> add(one, CONTENTS, added));
  }

  /** Returns the object that stands for the values of one field anywhere in an input. */
  private Instance partOf(Instance input, Object field, @Nullable Class<?> type) {
    List<Object> key = List.of(field);
    if (!input.fields.containsKey(key)) {
      Instance part = new Instance(type, false);
      part.input = input;
      add(input, key, Value.of(part));
    }
    return input.fields.getOrDefault(key, Value.NOTHING).instances().getFirst();
  }

  Value read(Value owner, Field field) {
    Value all = Value.NOTHING;
    for (Instance one : owner.instances()) {
      if (!one.mayBe(field.getDeclaringClass())) {
        continue;
      }
      Object real = one.real == null ? null : realValue(one.real, field);
      if (real instanceof Boolean flag && Modifier.isFinal(field.getModifiers())) {
        all = all.or(Value.of(flag ? 1 : 0));
        continue;
      }
      all = all.or(one.fields.getOrDefault(field, Value.NOTHING)).or(Value.UNKNOWN);
      if (real != null) {
        String name = field.getDeclaringClass().getSimpleName() + "." + field.getName();
        all = all.or(ofReal(real, "the field " + name));
      } else if (one.input != null && !field.getType().isPrimitive()) {
        Instance part = partOf(one.input, field, field.getType());
        part.isFieldOfState |= one == state;
        all = all.or(Value.of(part));
      }
    }
    return (all.options().isEmpty() ? Value.UNKNOWN : all).dependingOn(owner.impurity());
  }

  void write(Value owner, Field field, Value value) {
    for (Instance one : owner.instances()) {
      if (one.input == null || !Modifier.isTransient(field.getModifiers())) {
        add(one, field, value);
      }
    }
    // A later command may find this set in the state.
    for (Instance set : value.instances()) {
      if (set.disorder() != null && !set.isSequence && !Modifier.isStatic(field.getModifiers())) {
        disorder(partOf(state, field, field.getType()), set.disorder(), false);
      }
    }
  }

  /** Returns the impurity of a value, or of anything that can be reached from it. */
  static @Nullable Impurity impurityWithin(Value value) {
    Set<Instance> seen = new HashSet<>();
    Deque<Value> open = new ArrayDeque<>(List.of(value));
    while (!open.isEmpty()) {
      Value next = open.pop();
      if (next.impurity() != null) {
        return next.impurity();
      }
      for (Instance one : next.instances()) {
        if (one.isSequence && one.disorder() != null) {
          return one.disorder();
        }
        if (one.lambda == null && seen.add(one)) {
          open.addAll(one.fields.values());
        }
      }
    }
    return null;
  }

  // --- objects that exist

  static @Nullable Object realValue(Object owner, Field field) {
    try {
      return field.getDeclaringClass().isInstance(owner) && field.trySetAccessible()
          ? field.get(owner)
          : null;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }

  /**
   * Returns the value for an object of this JVM.
   *
   * @param holder names the place where the object was found
   */
  Value ofReal(Object real, String holder) {
    if (real instanceof String || real instanceof Number || real instanceof Boolean) {
      return real instanceof String ? Value.of(real) : Value.UNKNOWN;
    }
    if (real instanceof RandomGenerator) {
      return Value.UNKNOWN.dependingOn(accepted.unlessAccepted(new Impurity(Kind.CHANCE, holder)));
    }
    Instance known = realObjects.get(real);
    if (known == null) {
      known = new Instance(real.getClass(), true);
      known.real = real;
      realObjects.put(real, known);
      if (isUnordered(real)) {
        known.order = accepted.unlessAccepted(new Impurity(Kind.ORDER, holder));
      } else if (real.getClass().isHidden()) {
        findLambda(known, real);
      }
    }
    return Value.of(known);
  }

  private static boolean isUnordered(Object real) {
    Collection<?> keys = real instanceof Map<?, ?> map ? map.keySet() : Set.of();
    return real.getClass().getName().startsWith("java.util.ImmutableCollections$")
        && (real instanceof Set<?> set ? set : keys).size() > 1;
  }

  /**
   * The JVM does not tell the code of a lambda. It is known only if its class creates no other
   * lambda with the same interface and the same captured types.
   */
  private void findLambda(Instance known, Object lambda) {
    Class<?> type = lambda.getClass();
    List<Field> captured =
        Arrays.stream(type.getDeclaredFields())
            .filter(field -> !Modifier.isStatic(field.getModifiers()))
            .sorted(Comparator.comparing(Field::getName))
            .toList();
    List<Class<?>> types = captured.stream().<Class<?>>map(Field::getType).toList();
    Class<?> host = code.load(ClassDesc.of(type.getName().replaceFirst("(\\$\\$Lambda|/).*", "")));
    List<Instance.Lambda> candidates =
        code.methodsOf(host).stream()
            .flatMap(method -> method.instructions.stream())
            .filter(InvokeDynamicInstruction.class::isInstance)
            .map(InvokeDynamicInstruction.class::cast)
            .filter(site -> code.load(site.typeSymbol().returnType()).isInstance(lambda))
            .filter(site ->
                site.typeSymbol().parameterList().stream().map(code::load).toList().equals(types))
            .flatMap(site -> Stream.ofNullable(lambdaOf(site)))
            .distinct()
            .toList();
    if (candidates.size() == 1) {
      known.lambda = candidates.getFirst();
      for (int i = 0; i < captured.size(); i++) {
        Object value = realValue(lambda, captured.get(i));
        String holder = "a variable that a lambda of " + host.getName() + " captures";
        add(known, i, value == null ? Value.UNKNOWN : ofReal(value, holder));
      }
    }
  }

  /** Returns the lambda that an instruction creates, or null if it does something else. */
  static Instance.@Nullable Lambda lambdaOf(InvokeDynamicInstruction site) {
    return site.bootstrapMethod().owner().displayName().equals("LambdaMetafactory")
            && site.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body
        ? new Instance.Lambda(site.name().stringValue(), body, site.typeSymbol().parameterCount())
        : null;
  }
}

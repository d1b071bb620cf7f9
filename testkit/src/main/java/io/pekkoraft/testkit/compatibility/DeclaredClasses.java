package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** Finds the classes that a definition declares, also those that no example reaches. */
final class DeclaredClasses {

  private final Format format;

  DeclaredClasses(Format format) {
    this.format = format;
  }

  static Class<?> of(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  /** Replaces a sealed type with its cases. An open interface stands for itself. */
  Stream<Class<?>> leaves(Class<?> type) {
    List<Class<?>> cases = casesOf(type);
    if (cases.isEmpty()) {
      return Stream.of(type);
    }
    return Stream.concat(
        isConcrete(type) ? Stream.of(type) : Stream.empty(), cases.stream().flatMap(this::leaves));
  }

  private List<Class<?>> casesOf(Class<?> type) {
    if (type.isSealed() && !type.isEnum()) {
      return List.of(type.getPermittedSubclasses());
    }
    return format == Format.FIRST ? List.of() : ScalaTypes.casesOf(type);
  }

  static boolean isOfLibrary(Class<?> type) {
    return Stream.of("java.", "scala.", "org.apache.pekko.").anyMatch(type.getName()::startsWith);
  }

  /** Returns whether a class belongs to a library, and holds no type of the application. */
  static boolean isPlainValue(Class<?> type) {
    return type == byte[].class
        || type == ActorRef.class
        || (isOfLibrary(type) && type.getTypeParameters().length == 0);
  }

  Stream<Class<?>> concrete(Class<?> type) {
    return leaves(type).filter(DeclaredClasses::isConcrete);
  }

  static boolean isConcrete(Class<?> type) {
    return type.isEnum() || type.isArray() || !Modifier.isAbstract(type.getModifiers());
  }

  Stream<Class<?>> repliesOf(Class<?> command) {
    return arguments(command, Command.class).flatMap(this::concrete);
  }

  Stream<Class<?>> statesOf(Replicated<?> definition) {
    return arguments(ReplicatedInternals.declared(definition).getClass(), Replicated.class)
        .flatMap(this::concrete);
  }

  /** Returns the classes that a type gives as the first type argument to a generic supertype. */
  private static Stream<Class<?>> arguments(Type type, Class<?> generic) {
    if (type instanceof ParameterizedType parameterized) {
      Class<?> raw = (Class<?>) parameterized.getRawType();
      if (raw == generic) {
        return named(parameterized.getActualTypeArguments()[0]);
      }
      // An interface in between, like StockCommand<R>, usually passes its only argument on.
      boolean passesOn =
          generic.isAssignableFrom(raw)
              && raw.getTypeParameters().length == 1
              && arguments(raw, generic).findAny().isEmpty();
      return passesOn ? named(parameterized.getActualTypeArguments()[0]) : arguments(raw, generic);
    }
    Class<?> plain = (Class<?>) type;
    return Stream.concat(
            Stream.ofNullable(plain.getGenericSuperclass()),
            Stream.of(plain.getGenericInterfaces()))
        .flatMap(parent -> arguments(parent, generic));
  }

  private static Stream<Class<?>> named(Type argument) {
    if (argument instanceof ParameterizedType parameterized) {
      return named(
          parameterized.getRawType() == Optional.class
              ? parameterized.getActualTypeArguments()[0]
              : parameterized.getRawType());
    }
    return argument instanceof Class<?> plain ? Stream.of(plain) : Stream.empty();
  }
}

package io.pekkoraft.testkit.scenario;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the application's commands and queries from the {@link Literal}s in a scenario file. The
 * declared type of a handler's or constructor's parameter decides which object a literal becomes. A
 * literal that does not fit causes an {@link IllegalArgumentException}.
 */
final class RequestObjects {
  private RequestObjects() {}

  /**
   * Builds a command or query of one of the {@code handled} types, for which the state has
   * handlers.
   */
  static Object of(Literal literal, List<Class<?>> handled) {
    Object request = handled.size() == 1 ? as(literal, handled.get(0)) : named(literal, handled);
    if (request == null) {
      throw mismatch(literal, handled);
    }
    return request;
  }

  private static @Nullable Object as(Literal literal, Type declared) {
    Class<?> type = raw(declared);
    if (type == Optional.class) {
      return Optional.ofNullable(as(literal, argument(declared, 0)));
    }
    if (literal.equals(Literal.NULL) && !type.isPrimitive()) {
      return null;
    }
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    Object value =
        switch (literal.form()) {
          case LIST, SET -> elements(literal, declared);
          case MAP, ENTRY -> entries(literal, declared);
          case NUMBER -> Number.class.isAssignableFrom(boxed) ? parsed(literal, boxed) : null;
          case TEXT -> type.isInstance(literal.text()) ? literal.text() : parsed(literal, boxed);
          case NAME ->
              boxed == Boolean.class || type.isEnum()
                  ? parsed(literal, boxed)
                  : named(literal, List.of(type));
        };
    if (!boxed.isInstance(value)) {
      throw mismatch(literal, List.of(type));
    }
    return value;
  }

  private static Object elements(Literal literal, Type declared) {
    Class<?> type = raw(declared);
    List<Literal> parts = literal.parts();
    if (type.isArray()) {
      Object array = Array.newInstance(type.getComponentType(), parts.size());
      for (int i = 0; i < parts.size(); i++) {
        Array.set(array, i, as(parts.get(i), type.getComponentType()));
      }
      return array;
    }
    Collection<@Nullable Object> all =
        fitting(
            literal,
            type,
            List.<Collection<@Nullable Object>>of(
                new ArrayList<>(), new LinkedHashSet<>(), new TreeSet<>()));
    parts.forEach(part -> all.add(as(part, argument(declared, 0))));
    return all;
  }

  private static Object entries(Literal literal, Type declared) {
    Map<@Nullable Object, @Nullable Object> all =
        fitting(
            literal,
            raw(declared),
            List.<Map<@Nullable Object, @Nullable Object>>of(
                new LinkedHashMap<>(), new TreeMap<>()));
    for (Literal entry : literal.parts()) {
      all.put(
          as(entry.parts().get(0), argument(declared, 0)),
          as(entry.parts().get(1), argument(declared, 1)));
    }
    return all;
  }

  private static <T> T fitting(Literal literal, Class<?> type, List<T> containers) {
    return containers.stream()
        .filter(type::isInstance)
        .findFirst()
        .orElseThrow(() -> mismatch(literal, List.of(type)));
  }

  /**
   * Parses the literal's text into a type such as {@code Long}, {@code UUID} or an enum, using the
   * type's factory method or constructor. Returns null if that fails.
   */
  private static @Nullable Object parsed(Literal literal, Class<?> type) {
    String text = literal.text();
    if (!literal.parts().isEmpty()) {
      return null;
    } else if (type == Boolean.class) {
      return Map.of("true", true, "false", false).get(text);
    } else if (type == Character.class) {
      return text.length() == 1 ? text.charAt(0) : null;
    }
    try {
      for (Method method : type.getMethods()) {
        if (Modifier.isStatic(method.getModifiers())
            && List.of("valueOf", "parse", "fromString").contains(method.getName())
            && method.getParameterCount() == 1
            && method.getParameterTypes()[0].isInstance(text)
            && method.trySetAccessible()) {
          return method.invoke(null, text);
        }
      }
      return type.getConstructor(String.class).newInstance(text);
    } catch (ReflectiveOperationException e) {
      return null;
    }
  }

  /**
   * Builds an instance of the class that the literal names. That class must be one of the given
   * types or a subtype of one.
   */
  private static Object named(Literal literal, List<Class<?>> types) {
    if (literal.form() != Literal.Form.NAME) {
      throw mismatch(literal, types);
    }
    List<Class<?>> found =
        types.stream()
            .flatMap(type -> Stream.concat(subtypes(type), loaded(literal.text(), type)))
            .filter(type -> ("." + sourceName(type)).endsWith("." + literal.text()))
            .distinct()
            .toList();
    if (found.isEmpty()) {
      throw mismatch(literal, types);
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "the name %s is ambiguous; write one of %s"
              .formatted(literal.text(), found.stream().map(RequestObjects::sourceName).toList()));
    }
    return constructed(literal, found.get(0));
  }

  private static String sourceName(Class<?> type) {
    return type.getName().replace('$', '.');
  }

  /**
   * Returns the concrete classes among the type and its subtypes. For a sealed type, it finds the
   * permitted subtypes. For any other type, it finds only the subtypes within the same top-level
   * class.
   */
  private static Stream<Class<?>> subtypes(Class<?> type) {
    Stream<Class<?>> near =
        type.isSealed()
            ? Arrays.stream(type.getPermittedSubclasses()).flatMap(RequestObjects::subtypes)
            : Arrays.stream(type.getNestMembers());
    return Stream.concat(Stream.of(type), near)
        .filter(each -> type.isAssignableFrom(each) && !Modifier.isAbstract(each.getModifiers()));
  }

  /** Looks for a subtype by its name in the type's package, or by its full name. */
  private static Stream<Class<?>> loaded(String name, Class<?> type) {
    for (String full : List.of(type.getPackageName() + "." + name.replace('.', '$'), name)) {
      try {
        return Stream.<Class<?>>of(Class.forName(full, false, type.getClassLoader()))
            .filter(type::isAssignableFrom);
      } catch (ClassNotFoundException e) {
        // The caller reports a name that is found nowhere.
      }
    }
    return Stream.empty();
  }

  private static Object constructed(Literal literal, Class<?> type) {
    List<Literal> parts = literal.parts();
    Constructor<?>[] constructors = type.getDeclaredConstructors();
    Arrays.sort(
        constructors,
        Comparator.comparing(Constructor::toString)); // the JVM returns them in no fixed order
    String why =
        "it takes "
            + Arrays.stream(constructors)
                .map(each -> "(" + names(Arrays.stream(each.getParameterTypes()), ", ") + ")")
                .collect(Collectors.joining(" or "));
    for (Constructor<?> constructor : constructors) {
      if (constructor.getParameterCount() == parts.size() && constructor.trySetAccessible()) {
        try {
          List<@Nullable Object> arguments = new ArrayList<>();
          for (Parameter parameter : constructor.getParameters()) {
            arguments.add(as(parts.get(arguments.size()), parameter.getParameterizedType()));
          }
          return constructor.newInstance(arguments.toArray());
        } catch (IllegalArgumentException e) {
          why = String.valueOf(e.getMessage());
        } catch (ReflectiveOperationException e) {
          why = "its constructor threw " + Objects.requireNonNullElse(e.getCause(), e);
        }
      }
    }
    throw new IllegalArgumentException(literal + " cannot be built: " + why);
  }

  private static IllegalArgumentException mismatch(Literal literal, List<Class<?>> types) {
    if (types.isEmpty()) {
      return new IllegalArgumentException("the state has no handler for " + literal);
    }
    Stream<Class<?>> known =
        types.stream()
            .flatMap(type -> type.isSealed() && !type.isEnum() ? subtypes(type) : Stream.of(type));
    return new IllegalArgumentException(
        literal
            + " is not a value of type "
            + names(known.distinct(), " or ")
            + (types.contains(String.class) ? "; put a text in double quotes" : ""));
  }

  private static String names(Stream<Class<?>> types, String between) {
    return types.map(Class::getSimpleName).collect(Collectors.joining(between));
  }

  private static Class<?> raw(Type type) {
    if (type instanceof ParameterizedType generic) {
      return raw(generic.getRawType());
    } else if (type instanceof WildcardType wildcard) {
      return raw(wildcard.getUpperBounds()[0]);
    }
    return type instanceof Class<?> plain ? plain : Object.class;
  }

  private static Type argument(Type type, int index) {
    return type instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[index]
        : Object.class;
  }
}

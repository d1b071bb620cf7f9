package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.purity.OwnClasses;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.jspecify.annotations.Nullable;

/**
 * A record of the objects that a callback can reach, taken before it runs. It finds a change of an
 * object that belongs to an actor.
 *
 * <p>An object belongs to an actor if the actor refers to it, and was not given it at its creation.
 * So a list in which a test collects results does not count. Nor does a volatile field, a
 * concurrent collection, or an object with a lock or a synchronized method.
 */
final class ActorObjects {
  /** These limits bound the cost of each callback. A change beyond them is not seen. */
  private static final int MOST_OBJECTS = 2_000;

  private static final int MOST_ELEMENTS = 200;
  private static final int MOST_OBJECTS_OF_ACTOR = 20_000;

  private static final Pattern UNSAFE_COLLECTION =
      Pattern.compile("java\\.util\\.(?!concurrent|Vector|Stack|Hashtable|.*Synchronized).*");
  private static final Pattern LIBRARY = Pattern.compile("(javax?|jdk|sun|scala)\\..*");

  private static final Pattern SCALA_ADAPTER =
      Pattern.compile("scala\\.(runtime\\.\\w+Ref|.*FutureConvertersImpl.*Lambda.*)");

  /** Through these types, all objects of a process can be reached. */
  private static final List<Class<?>> HUBS =
      List.of(
          ActorRef.class,
          ActorSystem.class,
          ActorContext.class,
          Scheduler.class,
          MessageDispatcher.class,
          TypedActorContext.class,
          org.apache.pekko.actor.typed.ActorRef.class,
          org.apache.pekko.actor.typed.Extension.class);

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
              .filter(one -> !one.getModule().isNamed() || !isOfLibrary(one))
              .flatMap(one -> declared(one::getDeclaredFields))
              .filter(field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
              .toList();
        }
      };

  private static final ClassValue<Boolean> IS_UNGUARDED =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.isArray()
              || type == StringBuilder.class
              || (isCollection(type) && UNSAFE_COLLECTION.matcher(type.getName()).matches())
              || isScalaAdapter(type)
              || (!isOfLibrary(type) && !hasLock(type));
        }
      };

  /**
   * The parts of one object at the time of the record.
   *
   * @param name the field through which the object was found
   */
  private record Seen(Object object, String name, List<Part> parts) {}

  /** A field's value, or an element, a key or the size of a collection. */
  private record Part(@Nullable Field field, @Nullable Object value) {
    @SuppressWarnings("ReferenceEquality") // the application's equals must not run
    boolean isSame(Part other) {
      return value == other.value || (value != null && isPlain(value) && value.equals(other.value));
    }
  }

  private final List<Seen> seen;

  ActorObjects(Object callback) {
    OwnClasses own = new OwnClasses(callback.getClass());
    seen = walk(callback, one -> isWatched(one.getClass(), own), MOST_OBJECTS);
  }

  private static boolean isWatched(Class<?> type, OwnClasses own) {
    return IS_UNGUARDED.get(type) && (type.isArray() || isOfLibrary(type) || own.contains(type));
  }

  /** Returns false for a callback of a library, such as that of {@code pipeToSelf}. */
  static boolean mayUseAny(Object callback) {
    return IS_UNGUARDED.get(callback.getClass());
  }

  /** Names a changed field or collection of the actor, or returns null if there is none. */
  @Nullable String changedPartOf(ActorCell cell) {
    List<Seen> changed = seen.stream().filter(one -> change(one) != null).toList();
    Actor actor = cell.actor();
    if (changed.isEmpty() || actor == null) {
      return null;
    }
    Set<Object> own = reachableFrom(actor);
    Set<Object> given = reachableFrom(cell.props());
    return changed.stream()
        .filter(one -> own.contains(one.object()) && !given.contains(one.object()))
        .filter(_ -> given.size() < MOST_OBJECTS_OF_ACTOR)
        .map(ActorObjects::change)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable String change(Seen before) {
    List<Part> now = partsOf(before.object());
    for (int i = 0; i < now.size(); i++) {
      Field field = now.get(i).field();
      boolean counts =
          field == null
              || !(Modifier.isVolatile(field.getModifiers())
                  || UserRequests.isOfLibrary(field.getDeclaringClass()));
      if (counts && !now.get(i).isSame(before.parts().get(i))) {
        return field != null
            ? nameOf(field)
            : "the " + before.object().getClass().getSimpleName() + " in " + before.name();
      }
    }
    return null;
  }

  private static String nameOf(Field field) {
    Class<?> owner = field.getDeclaringClass();
    return owner.isHidden() || isScalaAdapter(owner)
        ? "a captured variable"
        : "the field " + owner.getSimpleName() + "." + field.getName();
  }

  private static Set<Object> reachableFrom(Object root) {
    Predicate<Object> isLocal =
        one ->
            HUBS.stream().noneMatch(hub -> hub.isInstance(one))
                && (one.getClass().isHidden()
                    || !one.getClass().getName().startsWith("io.pekkoraft.testkit."));
    Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
    walk(root, isLocal, MOST_OBJECTS_OF_ACTOR).forEach(one -> all.add(one.object()));
    return all;
  }

  /** Visits the nearest objects first. */
  private static List<Seen> walk(Object root, Predicate<Object> isEntered, int limit) {
    Set<Object> known = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Map.Entry<Object, String>> open = new ArrayDeque<>(List.of(Map.entry(root, "")));
    List<Seen> all = new ArrayList<>();
    while (!open.isEmpty() && all.size() < limit) {
      Map.Entry<Object, String> next = open.remove();
      Seen one = new Seen(next.getKey(), next.getValue(), partsOf(next.getKey()));
      all.add(one);
      for (Part part : one.parts()) {
        Object value = part.value();
        if (value != null && !isPlain(value) && known.add(value) && isEntered.test(value)) {
          open.add(Map.entry(value, part.field() == null ? one.name() : nameOf(part.field())));
        }
      }
    }
    return all;
  }

  private static List<Part> partsOf(Object object) {
    Class<?> type = object.getClass();
    if (type.isArray()) {
      int length = Array.getLength(object);
      return elements(length, IntStream.range(0, length).mapToObj(i -> Array.get(object, i)));
    } else if (!type.getName().startsWith("java.")) {
      return FIELDS.get(type).stream().map(field -> new Part(field, read(field, object))).toList();
    }
    try {
      return switch (object) {
        case Collection<?> all -> elements(all.size(), all.stream());
        case Map<?, ?> map ->
            elements(
                map.size(),
                map.entrySet().stream().flatMap(one -> Stream.of(one.getKey(), one.getValue())));
        case AtomicReference<?> holder -> List.of(new Part(null, holder.get()));
        case StringBuilder text -> List.of(new Part(null, text.length()));
        default -> List.of();
      };
    } catch (ConcurrentModificationException _) { // a view of a list that has changed since
      return elements(0, Stream.empty());
    }
  }

  /** The size comes first, so two results differ before the shorter one ends. */
  private static List<Part> elements(int size, Stream<?> all) {
    return Stream.concat(Stream.of(size), all.limit(MOST_ELEMENTS))
        .map(one -> new Part(null, one))
        .toList();
  }

  static @Nullable Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }

  private static boolean isPlain(Object value) {
    return value instanceof String || MethodType.methodType(value.getClass()).hasWrappers();
  }

  private static boolean isCollection(Class<?> type) {
    return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
  }

  private static boolean isOfLibrary(Class<?> type) {
    return UserRequests.isOfLibrary(type) || LIBRARY.matcher(type.getName()).matches();
  }

  /** Returns whether this is a captured {@code var}, or Scala's wrapper around a callback. */
  private static boolean isScalaAdapter(Class<?> type) {
    return SCALA_ADAPTER.matcher(type.getName()).matches();
  }

  /** Returns no members if the type of one is missing, as an optional library's may be. */
  private static <M> Stream<M> declared(Supplier<M[]> members) {
    try {
      return Arrays.stream(members.get());
    } catch (LinkageError _) {
      return Stream.empty();
    }
  }

  private static boolean hasLock(Class<?> type) {
    return declared(type::getDeclaredMethods)
            .anyMatch(method -> Modifier.isSynchronized(method.getModifiers()))
        || FIELDS.get(type).stream()
            .map(Field::getType)
            .anyMatch(one ->
                Lock.class.isAssignableFrom(one) || ReadWriteLock.class.isAssignableFrom(one));
  }
}

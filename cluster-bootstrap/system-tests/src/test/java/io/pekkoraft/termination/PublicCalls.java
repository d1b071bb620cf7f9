package io.pekkoraft.termination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.replicated.EffectHandler;
import io.pekkoraft.structures.RaftMap;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.persistence.query.Offset;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * Finds the methods of the public API that return a stage, and calls them. The arguments are chosen
 * by their types, so a new method is called without a change here, unless it has a parameter of a
 * new type.
 */
final class PublicCalls {
  /** The timeout of every call. No test waits this long, so only the termination can end a call. */
  static final Duration TIMEOUT = Duration.ofHours(1);

  /** The value of every argument that is a text. It also names a node and a group. */
  static final String TEXT = "b";

  /** The application implements these types, so their stages are its own. */
  private static final Set<Class<?>> CALLBACKS =
      Set.of(StateMachine.class, RaftMap.Watcher.class, EffectHandler.class);

  static final List<Method> ALL =
      new ClassFileImporter()
              .withImportOption(new ImportOption.DoNotIncludeTests())
              .withImportOption(
                  location -> !location.contains("/testkit/") && !location.contains("-tests.jar"))
              .importPackages("io.pekkoraft")
              .stream()
              .filter(PublicCalls::isStable)
              .<Class<?>>map(JavaClass::reflect)
              .filter(type -> Modifier.isPublic(type.getModifiers()) && !CALLBACKS.contains(type))
              .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
              .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isBridge())
              .filter(PublicCalls::returnsStage)
              .sorted(Comparator.comparing(PublicCalls::describe))
              .toList();

  private final ActorSystem<?> system;
  private final Configuration members;
  private final Path directory;
  private int files;

  /**
   * @param directory the directory for backups
   */
  PublicCalls(ActorSystem<?> system, Configuration members, Path directory) {
    this.system = system;
    this.members = members;
    this.directory = directory;
  }

  private static boolean isStable(JavaClass type) {
    return type.isAnnotatedWith(StableApi.class)
        || type.getEnclosingClass().filter(PublicCalls::isStable).isPresent();
  }

  private static boolean returnsStage(Method method) {
    return CompletionStage.class.isAssignableFrom(method.getReturnType())
        || Future.class.isAssignableFrom(method.getReturnType());
  }

  static String describe(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(
            Collectors.joining(
                ", ", method.getDeclaringClass().getName() + "." + method.getName() + "(", ")"));
  }

  /**
   * Calls a method, and returns its stage.
   *
   * @throws InvocationTargetException if the method throws
   */
  CompletableFuture<?> call(Method method, Object receiver) throws ReflectiveOperationException {
    Object[] arguments =
        Arrays.stream(method.getParameterTypes()).map(type -> argument(method, type)).toArray();
    Object stage = method.invoke(receiver, arguments);
    return (stage instanceof Future<?> future
            ? FutureConverters.asJava(future)
            : (CompletionStage<?>) stage)
        .toCompletableFuture();
  }

  private Object argument(Method method, Class<?> type) {
    Function<Object, Object> function =
        value -> method.getName().equals("withLock") ? completedFuture(TEXT) : TEXT;
    if (type == Object.class || type == String.class) {
      return TEXT;
    } else if (type == long.class) {
      return 1L;
    } else if (type == int.class) {
      return 1;
    } else if (type == Collection.class) {
      return List.of("a", TEXT);
    }
    return List.of(
            TIMEOUT,
            TEXT.getBytes(UTF_8),
            List.of(TEXT),
            NodeId.of(TEXT),
            ReadConsistency.linearizable(),
            Offset.noOffset(),
            HttpRequest.GET("/?nodes"),
            new Handles.Request(),
            directory.resolve("backup-" + files++),
            members,
            system,
            function,
            (Consumer<Object>) value -> {},
            (Predicate<Object>) value -> false,
            (Runnable) () -> {})
        .stream()
        .filter(type::isInstance)
        .findFirst()
        .orElseThrow(() -> new AssertionError("add an argument for " + describe(method)));
  }
}

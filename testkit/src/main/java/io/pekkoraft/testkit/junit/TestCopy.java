package io.pekkoraft.testkit.junit;

import java.io.File;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * A new instance of a test class, used to run a test method again within one JUnit test. The test
 * kit repeats a test to try other message orders, and to shrink a failing run to fewer steps. If
 * JUnit did the repeating, it would report each run as a separate test.
 */
final class TestCopy {
  private static final String AUTO_CLOSE = "org.junit.jupiter.api.AutoClose";
  private static final String PARAMETER = "org.junit.jupiter.params.Parameter";

  private final ExtensionContext context;
  private final List<Object> originals;

  /** The instance and its enclosing instances, outermost first. */
  private final List<Object> copies = new ArrayList<>();

  private final List<Executable> cleanUps = new ArrayList<>();

  TestCopy(ExtensionContext context) {
    this.context = context;
    this.originals = context.getRequiredTestInstances().getAllInstances();
  }

  /** Returns whether all tests of a class use one instance, as with the lifecycle PER_CLASS. */
  boolean sharesAnInstance() {
    return originals.stream().anyMatch(this::isShared);
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean isShared(Object instance) {
    return Stream.iterate(
            context.getParent(),
            Optional::isPresent,
            parent -> parent.flatMap(ExtensionContext::getParent))
        .flatMap(Optional::stream)
        .filter(parent -> parent.getTestMethod().isEmpty())
        .anyMatch(parent -> parent.getTestInstance().orElse(null) == instance);
  }

  private void copy(Object original) throws ReflectiveOperationException, IOException {
    boolean shared = isShared(original);
    Object copy = shared ? original : newInstance(original.getClass());
    copies.add(copy);
    for (Field field : fields(original)) {
      Object injected = DeclaredKit.value(field, original);
      if (AnnotationSupport.isAnnotated(field, TempDir.class) && injected != null) {
        field.set(copy, emptyDirectory(injected));
        cleanUps.add(0, () -> field.set(copy, injected));
      } else if (annotation(field, AUTO_CLOSE).isPresent()) {
        if (!shared) {
          cleanUps.add(0, () -> close(field, copy));
        }
      } else if (annotation(field, PARAMETER).isPresent()
          || (field.getAnnotations().length > 0 && DeclaredKit.value(field, copy) == null)) {
        field.set(copy, injected);
      }
    }
  }

  private Object newInstance(Class<?> type) {
    Constructor<?> constructor =
        Arrays.stream(type.getDeclaredConstructors())
            .filter(one -> !one.isSynthetic())
            .findFirst()
            .orElseThrow();
    return context.getExecutableInvoker().invoke(constructor, copies.isEmpty() ? null : instance());
  }

  /** Finds an annotation by its name, because not every JUnit has its class. */
  private static Optional<Annotation> annotation(Field field, String name) {
    return Arrays.stream(field.getAnnotations())
        .flatMap(direct ->
            Stream.concat(
                Stream.of(direct), Arrays.stream(direct.annotationType().getAnnotations())))
        .filter(annotation -> annotation.annotationType().getName().equals(name))
        .findFirst();
  }

  private static void close(Field field, Object copy) throws Exception {
    Object resource = DeclaredKit.value(field, copy);
    if (resource == null) {
      return;
    }
    String name = ((AutoClose) annotation(field, AUTO_CLOSE).orElseThrow()).value();
    if (name.equals("close") && resource instanceof AutoCloseable closeable) {
      closeable.close();
    } else {
      // The field's type comes first, because the object's class may be hidden in the JDK.
      ReflectionSupport.invokeMethod(
          ReflectionSupport.findMethod(field.getType(), name)
              .or(() -> ReflectionSupport.findMethod(resource.getClass(), name))
              .orElseThrow(),
          resource);
    }
  }

  private static Object emptyDirectory(Object parent) throws IOException {
    return parent instanceof File file
        ? Files.createTempDirectory(file.toPath(), "run").toFile()
        : Files.createTempDirectory((Path) parent, "run");
  }

  private static List<Field> fields(Object instance) {
    return ReflectionSupport.findFields(
        instance.getClass(),
        field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible(),
        HierarchyTraversalMode.TOP_DOWN);
  }

  List<Object> instances() {
    return copies;
  }

  private Object instance() {
    return copies.get(copies.size() - 1);
  }

  /**
   * If the given extension is in a field of the original test instance, returns the extension in
   * the same field of the copy. Otherwise returns the given extension. The copy needs its own
   * extension, because an extension's kit may use other fields of the test instance that holds it.
   */
  ClusterExtension counterpart(ClusterExtension extension) {
    for (int i = 0; i < originals.size(); i++) {
      for (Field field : fields(originals.get(i))) {
        if (extension.equals(DeclaredKit.value(field, originals.get(i)))) {
          return (ClusterExtension) Objects.requireNonNull(DeclaredKit.value(field, copies.get(i)));
        }
      }
    }
    return extension;
  }

  /** Runs the test between its {@code BeforeEach} and {@code AfterEach} methods. */
  void run(TestRun run) {
    attempt(
        run,
        () -> {
          TempDirParameters.empty(context);
          for (Object original : originals) {
            copy(original);
          }
          for (Object copy : copies) {
            for (Method method :
                AnnotationSupport.findAnnotatedMethods(
                    copy.getClass(), BeforeEach.class, HierarchyTraversalMode.TOP_DOWN)) {
              invoke(method, copy, MethodTimeout.ofLifecycle(context, method, "beforeeach"));
            }
          }
          invoke(context.getRequiredTestMethod(), instance(), MethodTimeout.ofTest(context));
          run.check();
        });
    for (int i = copies.size() - 1; i >= 0; i--) {
      Object copy = copies.get(i);
      for (Method method :
          AnnotationSupport.findAnnotatedMethods(
              copy.getClass(), AfterEach.class, HierarchyTraversalMode.BOTTOM_UP)) {
        attempt(
            run,
            () -> invoke(method, copy, MethodTimeout.ofLifecycle(context, method, "aftereach")));
      }
    }
    run.close();
    cleanUps.forEach(cleanUp -> attempt(run, cleanUp));
  }

  private void invoke(Method method, Object target, Optional<MethodTimeout> timeout)
      throws TimeoutException {
    Runnable call = () -> context.getExecutableInvoker().invoke(method, target);
    if (timeout.isPresent()) {
      timeout.get().run(method, call);
    } else {
      call.run();
    }
  }

  /**
   * Returns whether a further run has failed because JUnit is too old. Before 5.11, JUnit does not
   * resolve the parameters of a method that an extension calls.
   */
  static boolean needsNewerJUnit(@Nullable Throwable failure) {
    return (failure instanceof ParameterResolutionException || failure instanceof LinkageError)
        && ReflectionSupport.tryToLoadClass(AUTO_CLOSE).toOptional().isEmpty();
  }

  private static void attempt(TestRun run, Executable part) {
    try {
      part.execute();
    } catch (TestAbortedException skipped) {
      run.plan().orders().exclude();
    } catch (OutOfMemoryError fatal) {
      throw fatal;
    } catch (Throwable failure) {
      run.failed(failure);
    }
  }
}

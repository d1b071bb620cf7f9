package io.pekkoraft.testkit.junit;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Remembers the directories that the first run of a test gets as parameters. JUnit 6 passes the
 * same ones to each further run, so they have to be emptied.
 */
class TempDirParameters implements InvocationInterceptor {
  private record Directories(List<Path> all) {}

  private static List<Path> directories(ExtensionContext context) {
    return context
        .getStore(Namespace.create(TempDirParameters.class))
        .getOrComputeIfAbsent(
            context.getUniqueId(),
            id -> new Directories(new CopyOnWriteArrayList<>()),
            Directories.class)
        .all();
  }

  static void empty(ExtensionContext context) throws IOException {
    for (Path directory : directories(context).stream().filter(Files::isDirectory).toList()) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static void remember(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    Parameter[] parameters = call.getExecutable().getParameters();
    for (int i = 0; i < parameters.length; i++) {
      if (AnnotationSupport.isAnnotated(parameters[i], TempDir.class)) {
        Object directory = call.getArguments().get(i);
        directories(test).add(directory instanceof File file ? file.toPath() : (Path) directory);
      }
    }
    invocation.proceed();
  }

  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    remember(invocation, call, test);
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    remember(invocation, call, test);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    remember(invocation, call, test);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    remember(invocation, call, test);
  }
}

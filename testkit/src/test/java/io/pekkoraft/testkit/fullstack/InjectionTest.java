package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testing.Program;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Runs the kit without JUnit, and with Scala in a class loader of its own, as sbt does. */
@Tag("slow")
class InjectionTest {
  private static final Predicate<String> SCALA = entry -> entry.contains("scala-library");
  private static final Predicate<String> KIT =
      SCALA.or(entry -> entry.contains("org" + File.separator + "junit")).negate();

  /** Returns whether the callback of a stage has reached an actor. */
  public static final class Simulated implements Supplier<Object> {
    private boolean piped;

    @Override
    public Object get() {
      Behavior<String> guardian =
          Behaviors.receiveMessage(value -> {
            piped = true;
            return Behaviors.same();
          });
      try (ApplicationCluster cluster =
          ApplicationTestKit.ofGuardian(name -> guardian).processes(1).start()) {
        cluster.elapse(Duration.ofSeconds(1));
        var unused =
            cluster.on(
                "a",
                system ->
                    FutureConverters.asJava(Future.successful("done"))
                        .thenAccept(system.<String>unsafeUpcast()::tell));
        cluster.elapse(Duration.ofSeconds(1));
        return piped;
      }
    }
  }

  /** Uses a stage outside a simulation. */
  public static final class Real implements Supplier<Object> {
    @Override
    public Object get() {
      return FutureConverters.asJava(Future.successful("done"))
          .thenApply(String::length)
          .toCompletableFuture()
          .join();
    }
  }

  /** Only prepares the JVM. */
  public static final class Install implements Supplier<Object> {
    @Override
    public Object get() {
      VirtualWorld.install();
      return true;
    }
  }

  @Test
  void a_later_test_run_shares_the_scala_that_an_earlier_one_has_prepared() throws Exception {
    try (URLClassLoader scala = loader(SCALA, ClassLoader.getPlatformClassLoader());
        URLClassLoader first = loader(KIT, scala);
        URLClassLoader second = loader(KIT, scala)) {
      run(Install.class, first);
      assertThat(run(Real.class, first)).isEqualTo(4);
      assertThat(run(Simulated.class, second)).isEqualTo(true);
    }
  }

  @Test
  void a_kit_that_comes_too_late_names_the_remedy_and_harms_no_other_test() throws Exception {
    try (URLClassLoader scala = loader(SCALA, ClassLoader.getPlatformClassLoader());
        URLClassLoader tests = loader(KIT, scala)) {
      run(Real.class, tests);
      assertThatThrownBy(() -> run(Simulated.class, tests))
          .hasMessageContaining("had already used")
          .hasMessageContaining("VirtualWorld.install()");
      assertThat(run(Real.class, tests)).isEqualTo(4);
    }
  }

  private static URLClassLoader loader(Predicate<String> which, ClassLoader parent)
      throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : Program.CLASS_PATH.split(File.pathSeparator, -1)) {
      if (which.test(entry)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), parent);
  }

  private static Object run(Class<? extends Supplier<Object>> type, ClassLoader loader)
      throws ReflectiveOperationException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return ((Supplier<?>) loader.loadClass(type.getName()).getConstructor().newInstance()).get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}

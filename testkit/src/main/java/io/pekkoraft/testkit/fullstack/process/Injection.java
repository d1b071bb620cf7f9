package io.pekkoraft.testkit.fullstack.process;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings two things under the control of the seed for which Pekko has no setting: the callbacks of
 * its Java stages, and its random numbers.
 *
 * <p>Pekko's Java API turns each Scala future into one final class of Scala, which runs every
 * callback on a thread of the JDK. This class defines an edited copy of that class, whose
 * superclass is {@link InjectedStage}, before the JVM loads the original. In the same way it gives
 * some classes of Pekko an {@link InjectedRandom}. The injected classes are copied into Scala's own
 * package, because Scala's class loader may not see the test kit, as in sbt.
 *
 * <p>Other tests in the JVM are safe for two reasons. The injected classes delegate to the JDK
 * unless a simulated process is involved. And a class is either replaced as a whole or left alone:
 * a failure is only recorded, and is reported by a simulation from which a callback then escapes.
 */
public final class Injection {
  /**
   * The classes of Pekko that choose the ids of actors, the jitter of backoffs and retries, and
   * random routees. Each name ends in a nested class or a Scala object of a class beside it.
   */
  private static final List<String> RANDOM =
      List.of(
          "org.apache.pekko.actor.ActorCell$",
          "org.apache.pekko.pattern.RetrySupport$",
          "org.apache.pekko.actor.typed.internal.RestartSupervisor$",
          "org.apache.pekko.actor.typed.internal.routing.RoutingLogics$RandomLogic");

  private static final String STAGE = "scala.concurrent.impl.FutureConvertersImpl$CF";
  private static final String ORIGINALS = Injection.class.getPackageName() + ".Injected";
  private static final String COPIES = "scala.concurrent.impl.PekkoRaft";
  private static final Injection DONE = new Injection();

  /** The copy of {@link InjectedProcess}, or null if it could not be defined. */
  private @Nullable Class<?> processType;

  /** The field {@link InjectedProcess#FINDER} of that copy. */
  @SuppressWarnings("ThreadLocalUsage") // this class has one instance
  private ThreadLocal<Supplier<@Nullable Object>> finder = new ThreadLocal<>();

  private @Nullable Throwable obstacle;

  private Injection() {
    try {
      Class<?> scala = outerClass(STAGE);
      synchronized (scala) { // several class loaders can each have a test kit, and share Scala
        inject(scala);
      }
    } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError failed) {
      obstacle = failed;
    }
  }

  /** Edits the classes at the first call. This method never throws. */
  public static void install() {
    // The initializer of this class does the work.
  }

  /** Returns why the stages could not be edited, or null if they have been. */
  static @Nullable Throwable obstacle() {
    return DONE.obstacle;
  }

  /** Tells the injected classes how to find the running process on this thread. */
  static void enterThread(Supplier<@Nullable Object> runningProcess) {
    DONE.finder.set(runningProcess);
  }

  static void leaveThread() {
    DONE.finder.remove();
  }

  /** Adapts a process to the copy of its interface, which is another type for the JVM. */
  static Object adapt(InjectedProcess process) {
    Class<?> type = DONE.processType;
    if (type == null) {
      return process;
    }
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          try {
            return process
                .getClass()
                .getMethod(method.getName(), method.getParameterTypes())
                .invoke(process, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        });
  }

  @SuppressWarnings("unchecked") // the type of FINDER
  private void inject(Class<?> scala) throws IOException, ReflectiveOperationException {
    processType = copy(InjectedProcess.class, scala);
    finder = (ThreadLocal<Supplier<@Nullable Object>>) processType.getField("FINDER").get(null);
    Class<?> random = copy(InjectedRandom.class, scala);
    RANDOM.forEach(name -> seed(name, random));

    copy(InjectedRun.class, scala);
    copy(InjectedCallbacks.class, scala);
    Class<?> stage = copy(InjectedStage.class, scala);
    byte[] edited = ClassEdits.insertSuperclass(ClassEdits.read(scala, STAGE), stage, "create");
    new Trial(scala.getClassLoader()).verify(edited);
    if (define(STAGE, edited, scala).getSuperclass() != stage) {
      throw new IllegalStateException("this JVM had already used " + STAGE);
    }
  }

  private static void seed(String name, Class<?> random) {
    try {
      Class<?> outer = outerClass(name);
      byte[] file = ClassEdits.read(outer, name);
      define(
          name,
          ClassEdits.rename(file, ThreadLocalRandom.class.getName(), random.getName()),
          outer);
    } catch (IOException | ReflectiveOperationException absent) {
      // This version of Pekko has no such class. A simulation runs without its seeded numbers.
    }
  }

  private static Class<?> outerClass(String name) throws ClassNotFoundException {
    return Class.forName(
        name.substring(0, name.indexOf('$')), false, Injection.class.getClassLoader());
  }

  private static Class<?> copy(Class<?> original, Class<?> neighbour)
      throws IOException, ReflectiveOperationException {
    byte[] renamed =
        ClassEdits.rename(ClassEdits.read(original, original.getName()), ORIGINALS, COPIES);
    return define(original.getName().replace(ORIGINALS, COPIES), renamed, neighbour);
  }

  /** Defines a class beside another. If that name is already taken, returns the existing class. */
  private static Class<?> define(String name, byte[] bytes, Class<?> neighbour)
      throws ReflectiveOperationException {
    try {
      return MethodHandles.privateLookupIn(neighbour, MethodHandles.lookup()).defineClass(bytes);
    } catch (LinkageError taken) {
      return Class.forName(name, false, neighbour.getClassLoader());
    }
  }

  /** A class loader in which the JVM verifies an edited class, because a definition is final. */
  private static final class Trial extends ClassLoader {
    Trial(ClassLoader parent) {
      super(parent);
    }

    void verify(byte[] bytes) throws ClassNotFoundException {
      Class.forName(defineClass(null, bytes, 0, bytes.length).getName(), true, this);
    }
  }
}

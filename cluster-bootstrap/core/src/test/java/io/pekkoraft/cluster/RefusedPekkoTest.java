package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.host.Host;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.apache.pekko.Version;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** Each way to start the library checks the version of Pekko before it does anything else. */
class RefusedPekkoTest {

  /** Makes the calls. The test loads this class with {@link WithPekko2}. */
  public static final class Starts implements Consumer<ActorSystem<?>> {
    @Override
    public void accept(ActorSystem<?> system) {
      assertRefused("a member", () -> PekkoRaft.get(system));
      assertRefused("a remote client", () -> ClientConfiguration.of(system));
      assertRefused("a node without the bootstrap", () -> Host.of(system));
    }

    private static void assertRefused(String what, Runnable start) {
      assertThatIllegalStateException()
          .as(what)
          .isThrownBy(start::run)
          .withMessageStartingWith("pekko-raft cannot run on Pekko 2.");
    }
  }

  /** Loads the library again, together with a copy of {@link Version} that says 2 instead of 1. */
  private static final class WithPekko2 extends ClassLoader {
    WithPekko2() {
      super(RefusedPekkoTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      boolean isVersion = name.startsWith(Version.class.getName());
      if (!isVersion && !name.startsWith("io.pekkoraft.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        String file = new String(requireNonNull(in, name).readAllBytes(), ISO_8859_1);
        String real = Version.current();
        byte[] bytes =
            (isVersion ? file.replace(real, "2" + real.substring(1)) : file).getBytes(ISO_8859_1);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException unreadable) {
        throw new ClassNotFoundException(name, unreadable);
      }
    }
  }

  @Test
  @SuppressWarnings("unchecked") // the interface of Starts
  void pekko_2_is_refused_before_the_settings_are_read() throws ReflectiveOperationException {
    Object starts =
        new WithPekko2().loadClass(Starts.class.getName()).getConstructor().newInstance();
    ActorTestKit unconfigured = ActorTestKit.create(ConfigFactory.empty());
    try {
      ((Consumer<ActorSystem<?>>) starts).accept(unconfigured.system());
    } finally {
      unconfigured.shutdownTestKit();
    }
  }
}

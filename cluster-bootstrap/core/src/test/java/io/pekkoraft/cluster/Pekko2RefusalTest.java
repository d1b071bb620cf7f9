package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import org.apache.pekko.Version;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every member and every client starts with one of the extensions that are created here. */
class Pekko2RefusalTest {
  private static final ActorTestKit KIT = ActorTestKit.create();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @CsvSource({
    "io.pekkoraft.cluster.PekkoRaft, get",
    "io.pekkoraft.cluster.ClientConfiguration, of",
    "io.pekkoraft.host.Host, of"
  })
  void an_extension_refuses_to_start_on_pekko_2(String type, String name)
      throws ReflectiveOperationException {
    Method start = new OnPekko2().loadClass(type).getDeclaredMethod(name, ActorSystem.class);
    start.setAccessible(true);

    assertThatThrownBy(() -> start.invoke(null, KIT.system()))
        .cause()
        .hasMessageContaining("cannot run on Pekko 2.");
  }

  /** Loads the library again, with a Pekko whose version begins with 2. */
  private static final class OnPekko2 extends ClassLoader {
    OnPekko2() {
      super(Pekko2RefusalTest.class.getClassLoader());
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
      try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] bytes = isVersion ? withVersion2(file.readAllBytes()) : file.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    /** The new version is as long as the old one, so the class file stays valid. */
    private static byte[] withVersion2(byte[] classFile) {
      return new String(classFile, ISO_8859_1)
          .replace(Version.current(), "2" + Version.current().substring(1))
          .getBytes(ISO_8859_1);
    }
  }
}

package io.pekkoraft.edits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.client.ReplicatedClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Compiles the released program and all its edits, and loads each with serializers of its own.
 *
 * <p>All builds must have the same class names, because Jackson stores them. For a single run of
 * the compiler, each gets another package with a name of the same length, and its class loader puts
 * the real name back into the class files.
 */
final class Builds implements AutoCloseable {
  private static final String PACKAGE = "myshop";

  /** One definition of a build, with the commands that its developer gives as examples. */
  record Build(Replicated<?> definition, List<?> examples, ActorSystem<?> system)
      implements AutoCloseable {
    @Override
    public void close() {
      system.terminate();
    }
  }

  private final Path directory;
  private final List<String> sources = new ArrayList<>(List.of(Edits.PROGRAM));
  private final Map<String, Build> released = new HashMap<>();

  Builds(Path directory) throws IOException {
    this.directory = directory;
    Edits.all().forEach(edit -> sources.add(edit.source()));
    String classPath = System.getProperty("java.class.path");
    List<String> arguments =
        new ArrayList<>(List.of("-parameters", "-proc:none", "-cp", classPath));
    for (String source : sources) {
      String alias = aliasOf(source);
      Path file = Files.createDirectory(directory.resolve(alias)).resolve("Shop.java");
      arguments.add(Files.writeString(file, source.replace(PACKAGE, alias)).toString());
    }
    String[] all = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, all)).isZero();
  }

  /** Returns each edit with the name of each of Jackson's serializers. */
  static Stream<Arguments> editsAndSerializers() {
    return Edits.all().stream()
        .flatMap(edit -> Stream.of("jackson-json", "jackson-cbor").map(s -> Arguments.of(edit, s)));
  }

  /** Returns the build before the edit. It is shared, so do not close it. */
  Build before(Edit edit, String serializer) {
    return released.computeIfAbsent(
        edit.state() + serializer, key -> load(Edits.PROGRAM, edit.state(), serializer));
  }

  Build after(Edit edit, String serializer) {
    return load(edit.source(), edit.state(), serializer);
  }

  private String aliasOf(String source) {
    return "edit%02d".formatted(sources.indexOf(source));
  }

  private Build load(String source, String state, String serializer) {
    ClassLoader loader = new Loader(aliasOf(source));
    String binding =
        "pekko.actor.serialization-bindings { \"%s.Shop$Stored\" = %s }"
            .formatted(PACKAGE, serializer);
    Thread thread = Thread.currentThread();
    ClassLoader usual = thread.getContextClassLoader();
    thread.setContextClassLoader(loader); // the actor system loads classes through it
    try {
      Class<?> program = loader.loadClass(PACKAGE + ".Shop");
      return new Build(
          (Replicated<?>) Objects.requireNonNull(program.getMethod(state).invoke(null)),
          (List<?>) Objects.requireNonNull(program.getMethod(state + "Examples").invoke(null)),
          ReplicatedClients.newSystem(ConfigFactory.parseString(binding)));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    } finally {
      thread.setContextClassLoader(usual);
    }
  }

  @Override
  public void close() {
    released.values().forEach(Build::close);
  }

  private final class Loader extends ClassLoader {
    private final String alias;

    Loader(String alias) {
      super(Builds.class.getClassLoader());
      this.alias = alias;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      Path file = directory.resolve(name.replace(PACKAGE + ".", alias + "/") + ".class");
      try {
        byte[] bytes =
            Files.readString(file, ISO_8859_1).replace(alias, PACKAGE).getBytes(ISO_8859_1);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}

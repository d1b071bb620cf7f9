package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Replicated;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cases of Scala's sealed traits. To the JVM such a trait is an open interface from a file
 * whose name ends in {@code .scala}, so this test makes its classes without Scala's compiler.
 */
@Tag("slow")
class ScalaTraitsTest {
  private static final String TILL =
      """
      import com.fasterxml.jackson.annotation.JsonTypeInfo;

      public class Till {
        public interface Order {}
        @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) interface Way {}
        interface Cashless extends Way {}
        record Card(String number) implements Cashless {}
        record Pay(Way way) implements Order {}
        public static final Order EXAMPLE = new Pay(new Card("1"));
        %s
      }
      """;

  @TempDir Path temp;

  @Test
  void a_new_case_of_a_trait_is_found_in_a_field_and_as_a_command() throws Exception {
    BuildVerdict first = check(null, "");

    BuildVerdict second =
        check(
            first.text(),
            "static final class Voucher$ implements Cashless {} record Refund() implements Order"
                + " {}");

    assertThat(first.findings()).isEmpty();
    assertThat(names(second))
        .containsExactly("Way.Till_Voucher_", "Refund", "There is no example of Till$Refund.");
  }

  private BuildVerdict check(@Nullable String recorded, String added) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader usual = thread.getContextClassLoader();
    URL[] classes = {compiled(TILL.formatted(added)).toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, usual)) {
      thread.setContextClassLoader(loader); // the actor system loads classes through it
      try (Releases releases =
          new Releases("pekko.actor.serialization-bindings { \"Till$Order\" = jackson-cbor }")) {
        return releases.check(
            recorded,
            Replicated.of("till", 0L, loader.loadClass("Till$Order"), (count, _) -> count + 1),
            loader.loadClass("Till").getField("EXAMPLE").get(null));
      }
    } finally {
      thread.setContextClassLoader(usual);
    }
  }

  private Path compiled(String source) throws IOException {
    Path directory = Files.createTempDirectory(temp, "release");
    String file = Files.writeString(directory.resolve("Till.java"), source).toString();
    String[] arguments = {"-proc:none", "-cp", System.getProperty("java.class.path"), file};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    ClassTransform fromScala =
        (builder, element) ->
            builder.with(
                element instanceof SourceFileAttribute
                    ? SourceFileAttribute.of("Till.scala")
                    : element);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path each : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        Files.write(each, ClassFile.of().transformClass(ClassFile.of().parse(each), fromScala));
      }
    }
    return directory;
  }
}

package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.tools.ToolProvider;

/**
 * Builds a simulated future version by patching the current source. That version appends fields to
 * every message, has an additional feature, and uses a newer transport protocol.
 */
final class LaterVersion {
  private static final Path SOURCE = Checkout.file("node/src/main/java/io/pekkoraft");

  /** The text replacements for each file. */
  private static final Map<String, Map<String, String>> CHANGES =
      Map.of(
          "codec/WireCodec.java",
          Map.of(
              "kryo.writeClassAndObject(output, envelope);",
              "kryo.writeClassAndObject(output, envelope); output.writeLong(7);"),
          "codec/HeaderLayout.java",
          Map.of(
              "+ Output.varLongLength(features, true)",
              "+ Output.varLongLength(features, true) + 1",
              "Fields.writeCounter(output, FEATURES, features);",
              "Fields.writeCounter(output, FEATURES, features); output.writeByte(7);"),
          "codec/FrameSerializer.java",
          Map.of("write(output, value);", "write(output, value); output.writeLong(7);"),
          "message/Feature.java",
          Map.of("SLEEP(4),", "SLEEP(4), OF_A_LATER_VERSION(17),"),
          "codec/Traces.java", // Appended fields require the optional traces to be written,
          Map.of("if (count > 0 || isFollowed) {", "if (count >= 0) {"),
          "codec/ClientSerializers.java", // and also the optional epoch.
          Map.of("if (epoch != 0) {", "if (true) {"),
          "transport/Frames.java",
          Map.of(
              "static final int VERSION = 2;",
              "static final int VERSION = 3;",
              "write(output, hello.own());",
              "write(output, hello.own()); output.writeLong(7);"));

  private LaterVersion() {}

  /**
   * @param directory the output directory for the patched classes
   * @return the complete class path of the patched version
   */
  static String compile(Path directory) throws IOException {
    List<String> arguments = new ArrayList<>();
    String path = System.getProperty("java.class.path");
    arguments.addAll(List.of("-nowarn", "-proc:none", "-parameters", "-cp", path));
    arguments.addAll(List.of("-d", directory.resolve("classes").toString()));
    for (Map.Entry<String, String> file : changedFiles().entrySet()) {
      Path changed = directory.resolve("source").resolve(file.getKey());
      Files.createDirectories(Objects.requireNonNull(changed.getParent()));
      arguments.add(Files.writeString(changed, file.getValue()).toString());
    }
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new));
    assertThat(result).as("compiled").isZero();
    return directory.resolve("classes") + System.getProperty("path.separator") + path;
  }

  /** Returns the patched sources by file name. Fails if a patch no longer applies. */
  static Map<String, String> changedFiles() throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (Map.Entry<String, Map<String, String>> file : CHANGES.entrySet()) {
      String text = Files.readString(SOURCE.resolve(file.getKey()));
      for (Map.Entry<String, String> change : file.getValue().entrySet()) {
        assertThat(text).as(file.getKey()).containsOnlyOnce(change.getKey());
        text = text.replace(change.getKey(), change.getValue());
      }
      files.put(file.getKey(), text);
    }
    return files;
  }
}

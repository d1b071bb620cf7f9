package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import io.pekkoraft.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of {@code bin/record-release} are in no module, so no other build compiles them. */
@Tag("slow")
class RecordersTest {
  @Test
  void the_recorders_compile_against_this_build(@TempDir Path classes) throws IOException {
    Stream<String> options =
        Stream.of("-proc:none", "-cp", Program.CLASS_PATH, "-d", classes.toString());
    try (Stream<Path> files = Files.list(Release.newest().baselines().resolveSibling(""))) {
      Stream<String> sources = files.map(Path::toString).filter(name -> name.endsWith(".java"));
      String[] arguments = Stream.concat(options, sources).toArray(String[]::new);
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      int code = ToolProvider.getSystemJavaCompiler().run(null, said, said, arguments);
      assertThat(code).as(said.toString(UTF_8)).isZero();
    }
  }
}

package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransientIoExceptionTest {
  @TempDir Path directory;

  @Test
  void an_os_error_on_writing_or_opening_is_transient_whatever_its_message() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    try (Pipe.SinkChannel sink = pipe.sink()) {
      assertThatThrownBy(() -> sink.write(ByteBuffer.allocate(1)))
          .matches(TransientIoException::isCauseOf);
    }
    assertThatThrownBy(() -> Files.writeString(directory, "x"))
        .matches(failure -> TransientIoException.isCauseOf(new IllegalStateException(failure)));
  }

  @Test
  void failed_reads_missing_files_and_exceptions_thrown_by_java_code_are_not_transient() {
    assertThatThrownBy(() -> Files.readAllBytes(directory))
        .matches(failure -> !TransientIoException.isCauseOf(failure));
    assertThatThrownBy(() -> Files.readAllBytes(directory.resolve("missing")))
        .matches(failure -> !TransientIoException.isCauseOf(failure));
    assertThat(TransientIoException.isCauseOf(new IOException("a malformed command"))).isFalse();
  }
}

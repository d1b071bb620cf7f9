package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.machine.LocalFailure;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class UnopenedStoreTest extends LoneMember {

  private static final class Unopenable extends Sum implements DurableState {
    private final Throwable failure;

    Unopenable(Throwable failure) {
      this.failure = failure;
    }

    @Override
    public void commit(byte[] place) {}

    @Override
    public byte[] rollback() throws IOException {
      if (failure instanceof IOException checked) {
        throw checked;
      }
      throw (Error) failure;
    }
  }

  static Stream<Throwable> failures() {
    return Stream.of(
        new IOException("the directory is in use"),
        new NoClassDefFoundError("a class of a newer library"),
        new UnsatisfiedLinkError("a native library"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void a_store_that_cannot_be_opened_is_not_blamed_on_a_command(Throwable failure) {
    RaftGroup group = node(new Unopenable(failure));

    Waiting.until(
        "the member names the failure",
        () -> reason(group).contains(failure.toString()),
        () -> reason(group));

    assertThat(reason(group)).contains("store cannot be opened").doesNotContain("skip");
  }

  @Test
  void the_status_advises_repairing_the_disk_if_the_disk_caused_the_failure() {
    final class DiskFull extends IOException implements LocalFailure {
      private static final long serialVersionUID = 1;
    }
    RaftGroup group = node(new Unopenable(new DiskFull()));

    Waiting.until(
        "the member names the failure",
        () -> reason(group).contains("DiskFull"),
        () -> reason(group));

    assertThat(reason(group)).contains("or repair the disk");
  }

  private static String reason(RaftGroup group) {
    return group.status().toCompletableFuture().join().reason();
  }
}

package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadLoopTest {

  @Test
  void changes_during_a_read_cause_one_more_read() {
    List<CompletableFuture<Boolean>> reads = new ArrayList<>();
    Changes changes = new Changes();
    new ReadLoop(
            () -> {
              reads.add(new CompletableFuture<>());
              return reads.get(reads.size() - 1);
            })
        .begin(changes, "m/", () -> {});
    changes.tell(1, Set.of("m/a"));
    changes.tell(2, Set.of("m/a"));
    changes.tell(3, Set.of("m/b"));
    assertThat(reads).hasSize(1);
    reads.get(0).complete(false);
    assertThat(reads).hasSize(2);
    reads.get(1).complete(false);
    assertThat(reads).hasSize(2);
  }
}

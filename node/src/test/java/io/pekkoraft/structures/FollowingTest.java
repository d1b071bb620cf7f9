package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FollowingTest {

  @Test
  void changes_during_a_look_cause_one_more_look() {
    List<CompletableFuture<Boolean>> looks = new ArrayList<>();
    Changes changes = new Changes();
    new Following(
            () -> {
              looks.add(new CompletableFuture<>());
              return looks.get(looks.size() - 1);
            })
        .begin(changes, "m/", () -> {});
    changes.tell(1, Set.of("m/a"));
    changes.tell(2, Set.of("m/b"));
    assertThat(looks).hasSize(1);
    looks.get(0).complete(false);
    assertThat(looks).hasSize(2);
    looks.get(1).complete(false);
    assertThat(looks).hasSize(2);
  }
}

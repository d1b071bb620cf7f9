package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;

/**
 * Writes so many keys to one map that the group's history of changes, from which watches read,
 * overflows. Watches of other maps must survive.
 */
final class BulkLoadOperation implements Operation {
  private static final int STEPS = 11;
  private static final int KEYS = 1_000;

  @Override
  public String name() {
    return "bulk load";
  }

  @Override
  public double weight() {
    return 0.7;
  }

  @Override
  public boolean fits(Mix mix) {
    return mix.workloads.stream().anyMatch(workload -> workload.name().equals("watches"));
  }

  @Override
  public void perform(Run run) {
    AppProcess process = run.any(run.deployment.users()).process();
    RaftMap<String> map = process.structures().map("bulk", Codec.text());
    for (int i = 0; i < STEPS; i++) {
      RaftMap.Step<String> step = map.step();
      for (int key = 0; key < KEYS; key++) {
        step.put(String.valueOf(key), "");
      }
      process.ask(() -> step.commit(Duration.ofSeconds(5)));
      run.elapse(200);
    }
    run.service.await();
  }
}

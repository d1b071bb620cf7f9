package io.pekkoraft.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.FreePorts;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadCommandTest {

  @Test
  void an_unreachable_node_is_not_reported_as_lagging() {
    String address = "127.0.0.1:" + FreePorts.take();
    assertThat(LoadCommand.problem(new NodeClient(address), Map.of(), 7, Duration.ZERO))
        .startsWith("does not answer at ")
        .endsWith(address);
  }
}

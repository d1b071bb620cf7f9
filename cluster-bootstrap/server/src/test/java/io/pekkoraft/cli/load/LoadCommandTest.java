package io.pekkoraft.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cluster.FreePorts;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoadCommandTest {

  @Test
  void a_node_that_cannot_be_reached_is_not_said_to_be_behind() {
    String address = "127.0.0.1:" + FreePorts.take();
    assertThat(LoadCommand.problem(new NodeClient(address), Map.of(), 7, Duration.ZERO))
        .startsWith("does not answer at ")
        .endsWith(address);
  }
}

package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an on-disk state machine under crashes and after the loss of its database. */
@Tag("slow")
class StockTest {
  @TempDir Path directory;
  private final Map<String, Stock> open = new HashMap<>();

  private Stock open(String member) {
    Stock before = open.remove(member);
    if (before != null) {
      before.close(); // its process has crashed
    }
    Stock stock = new Stock(directory.resolve(member));
    open.put(member, stock);
    return stock;
  }

  private Cluster start() {
    return RaftTestKit.onDisk(this::open)
        .commands(random -> ("bolt " + random.nextInt(100)).getBytes(UTF_8))
        .start();
  }

  @Test
  void the_state_survives_random_faults() {
    Cluster cluster = start();
    cluster.faults(Duration.ofSeconds(30));
    cluster.checkRecovery();
  }

  @AfterEach
  void close() {
    open.values().forEach(Stock::close);
  }

  @Test
  void a_member_whose_database_is_lost_gets_the_state_from_another() throws IOException {
    Cluster cluster = start();
    TypedClient<String, Long> stock =
        cluster.client(command -> command.getBytes(UTF_8), b -> Long.valueOf(new String(b, UTF_8)));
    String leader = cluster.awaitLeader();
    for (int i = 0; i < 200; i++) {
      stock.call(leader, "bolt 1");
    }
    String other = cluster.others(leader).get(0);
    cluster.crash(other);
    Stock lost = open.remove(other);
    assertThat(lost).isNotNull();
    lost.close();
    Files.delete(directory.resolve(other));
    cluster.start(other);
    cluster.awaitConverged();
    assertThat(cluster.stateMachine(other, Stock.class).query("bolt".getBytes(UTF_8)))
        .isEqualTo("200".getBytes(UTF_8));
  }
}

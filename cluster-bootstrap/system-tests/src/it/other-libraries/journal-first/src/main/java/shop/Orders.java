package shop;

import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;

/** Counts orders with Kafka Streams, which keeps the counts in RocksDB. No broker is needed. */
final class Orders {
  private Orders() {}

  static Object countTea() {
    StreamsBuilder topology = new StreamsBuilder();
    topology.stream("orders", Consumed.with(Serdes.String(), Serdes.String()))
        .groupBy((customer, item) -> item, Grouped.with(Serdes.String(), Serdes.String()))
        .count(Materialized.as("sold"));
    Properties settings = new Properties();
    settings.put(StreamsConfig.STATE_DIR_CONFIG, System.getenv("SHOP_DATA") + "-streams");
    try (TopologyTestDriver driver = new TopologyTestDriver(topology.build(), settings)) {
      var orders = driver.createInputTopic("orders", new StringSerializer(), new StringSerializer());
      List.of("tea", "milk", "tea").forEach(item -> orders.pipeInput("ann", item));
      return driver.getKeyValueStore("sold").get("tea");
    }
  }
}

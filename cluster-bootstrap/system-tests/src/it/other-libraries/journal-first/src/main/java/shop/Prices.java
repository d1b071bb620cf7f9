package shop;

import io.r2dbc.spi.ConnectionFactories;
import java.time.Duration;
import reactor.core.publisher.Mono;

/** Queries PostgreSQL through its R2DBC driver, which uses Netty's native transport. */
final class Prices {
  private Prices() {}

  static Object sum() {
    return Mono.from(ConnectionFactories.get(System.getenv("SHOP_DATABASE")).create())
        .flatMapMany(connection -> connection.createStatement("SELECT 3 + 4").execute())
        .flatMap(result -> result.map((row, columns) -> row.get(0)))
        .blockFirst(Duration.ofMinutes(1));
  }
}

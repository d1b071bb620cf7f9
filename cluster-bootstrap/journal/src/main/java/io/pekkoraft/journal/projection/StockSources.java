package io.pekkoraft.journal.projection;

import java.util.Set;
import org.apache.pekko.projection.javadsl.SourceProvider;

/**
 * Recognizes Pekko's built-in source providers, which return a query's stream unchanged. A
 * projection can safely skip an unreadable event only if it uses one of these providers. A custom
 * provider may drop buffered events when the query fails, or may use offsets that differ from the
 * journal's.
 */
final class StockSources {
  /**
   * The providers are private classes nested in these types. The providers are recognized by their
   * class names, because their libraries are optional and no interface distinguishes them from an
   * application's provider.
   */
  private static final Set<String> FACTORIES =
      Set.of(
          "org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider",
          "org.apache.pekko.projection.eventsourced.scaladsl.EventSourcedProvider",
          "org.apache.pekko.projection.state.javadsl.DurableStateSourceProvider",
          "org.apache.pekko.projection.state.scaladsl.DurableStateSourceProvider");

  private StockSources() {}

  static boolean includes(SourceProvider<?, ?> source) {
    // Unlike getDeclaringClass, this does not depend on how a Scala compiler records nested
    // classes.
    String type = ScalaAdapters.original(source).getClass().getName();
    return FACTORIES.stream().anyMatch(factory -> type.startsWith(factory + "$"));
  }
}

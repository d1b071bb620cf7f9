package io.pekkoraft.journal.projection;

import java.util.Set;
import org.apache.pekko.projection.javadsl.SourceProvider;

/**
 * Recognizes the providers of Pekko that pass a query on as it is. In other sources, a failure can
 * overtake buffered events, and the offsets need not be those of the journal.
 */
final class StockSources {
  /**
   * The providers are private classes of these types, whose libraries are optional. They have no
   * interface that tells them from an application's provider.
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

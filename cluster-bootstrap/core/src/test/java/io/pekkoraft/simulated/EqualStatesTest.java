package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member stays in although a snapshot has changed the form of its state. */
@ExtendWith(QuietLog.class)
final class EqualStatesTest {
  enum Part {
    QUEUE,
    COLLECTION,
    IGNORED_FIELD
  }

  @JsonIgnoreProperties("searches")
  static final class Index {
    String language = "en";
    int searches;

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Index index && index.language.equals(language);
    }

    @Override
    public int hashCode() {
      return language.hashCode();
    }
  }

  static final class Shop implements Ledger.Json {
    Index index = new Index();
    Queue<Long> waiting = new ConcurrentLinkedQueue<>();
    Collection<Long> offers = List.of();
  }

  record Fill(Part part) implements Command<Done>, Ledger.Json {}

  record Open() implements Command<Done>, Ledger.Json {}

  private static final class Shops extends Replicated<Shop> {
    Shops() {
      super(ThreeMembers.GROUP);
    }

    @Override
    protected Shop emptyState() {
      return new Shop();
    }

    @Override
    protected Handlers<Shop> handlers() {
      return newHandlers()
          .onCommand(Open.class, (shop, open) -> Update.of(shop, Done.done()))
          .onCommand(Fill.class, (shop, fill) -> Update.of(filled(shop, fill.part()), Done.done()));
    }

    private static Shop filled(Shop shop, Part part) {
      switch (part) {
        case IGNORED_FIELD -> shop.index.searches++;
        case QUEUE -> shop.waiting = new ConcurrentLinkedQueue<>(List.of(1L, 2L));
        case COLLECTION -> shop.offers = Collections.unmodifiableCollection(List.of(1L, 2L));
      }
      return shop;
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_snapshot_and_a_restart_shut_nobody_out(Part part) {
    Map<String, ReplicatedRef<Shop>> shops = new HashMap<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(system ->
                shops.put(
                    system.settings().config().getString("pekko-raft.node.id"),
                    PekkoRaft.get(system).start(new Shops())))
            .config(Ledger.BINDING)
            .toleratingLossyStates(); // as in production, which does not write each state
    try (ThreeMembers group = new ThreeMembers(kit)) {
      ReplicatedRef<Shop> shop = Objects.requireNonNull(shops.get("a"));
      group.ask("a", any -> shop.ask(new Fill(part)));
      group.cluster.elapse(Duration.ofMillis(300));
      group.ask("c", member -> member.snapshot(ThreeMembers.TIMEOUT));
      group.ask("a", any -> shop.ask(new Open()));
      group.cluster.elapse(Duration.ofMillis(300));
      List.of("b", "c").forEach(group.cluster::terminate);
      List.of("b", "c").forEach(group.cluster::start);
      group.cluster.elapse(Duration.ofSeconds(2));

      assertThat(group.cluster.names())
          .allMatch(id -> RaftHealth.of(group.status(id)).ready(), "is ready");
    }
  }
}

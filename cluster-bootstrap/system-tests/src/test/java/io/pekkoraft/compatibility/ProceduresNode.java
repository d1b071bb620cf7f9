package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;

/**
 * A node of {@link ProceduresIT}, which runs on any release. It adds each line of its input to
 * sharded carts in all partitions, and reports their distinct contents.
 */
final class ProceduresNode {
  private static final int CARTS = 16;

  private ProceduresNode() {}

  /** A message is {@code CART ITEM}. Adding an item twice changes nothing. */
  static final class Cart extends AbstractPersistentActor {
    private final Set<String> items = new TreeSet<>();

    @Override
    public String persistenceId() {
      return "Cart|" + getSelf().path().name();
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder().match(String.class, items::add).build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(String.class, message -> persist(message.split(" ", -1)[1], this::added))
          .build();
    }

    private void added(String item) {
      items.add(item);
      getSender().tell(String.join("+", items), getSelf());
    }
  }

  public static void main(String[] arguments) throws IOException {
    var system = ActorSystem.create(Behaviors.empty(), "carts").classicSystem();
    ActorRef carts =
        ClusterSharding.get(system)
            .start(
                "Cart",
                Props.create(Cart.class, Cart::new),
                new ShardRegion.HashCodeMessageExtractor(6) {
                  @Override
                  public String entityId(Object message) {
                    return message.toString().split(" ", -1)[0];
                  }
                });
    System.out.println("carts started");
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String item = input.readLine(); item != null; item = input.readLine()) {
      List<CompletableFuture<Object>> answers = new ArrayList<>();
      for (int n = 0; n < CARTS; n++) {
        answers.add(
            Patterns.ask(carts, n + "-cart " + item, Duration.ofSeconds(3))
                .exceptionally(failure -> "silent")
                .toCompletableFuture());
      }
      System.out.println(
          "carts: " + answers.stream().map(CompletableFuture::join).distinct().toList());
    }
    Runtime.getRuntime().halt(0);
  }
}

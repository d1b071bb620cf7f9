package io.pekkoraft.cluster.example;

import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftStructures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

// docs: begin job
/** Bills the open orders. Any process may call {@code run} at any time. */
final class BillingJob {
  private final RaftLock lock;
  private final OrderTable orders;

  BillingJob(RaftStructures shared, OrderTable orders) {
    this.lock = shared.lock("billing").withTimeout(Duration.ofSeconds(30)); // the longest wait
    this.orders = orders;
  }

  CompletionStage<String> run() {
    return lock.withLock(this::billOpenOrders)
        .thenApply(outcome -> {
          if (outcome.isAnswered()) {
            return "Billed " + outcome.answer() + " orders";
          }
          return outcome.mayBeDone() ? "Lost the lock while billing" : "Did not get the lock";
        });
  }

  CompletionStage<Integer> billOpenOrders(RaftHolding holding) {
    orders.fence(holding.token()); // before reading: earlier holders can no longer write
    int billed = 0;
    for (String order : orders.open()) {
      if (!holding.isHeld()) {
        break; // the next holder bills the rest
      }
      orders.bill(order, holding.token());
      billed++;
    }
    return CompletableFuture.completedFuture(billed);
  }
}
// docs: end

package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.search.OrderDelivery;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;

/**
 * Runs a test once for each order in which its held messages can arrive. Get an instance from a
 * cluster's {@code inEveryOrder} method, choose the options, and call {@link #run()}.
 *
 * <pre>{@code
 * cluster.inEveryOrder(grants, heartbeats).orLost().with("crash", () -> cluster.crash("a")).run();
 * }</pre>
 *
 * <p>For each order, the whole test runs again with a new cluster and a new instance of the test
 * class. The {@code @BeforeEach} and {@code @AfterEach} methods run again too. So the test must let
 * JUnit inject its cluster as a parameter, and must behave the same way in each run.
 *
 * <p>Before the first step and after each delivery or action, 10 ms of virtual time pass. Messages
 * that are held during that time, such as replies, also become part of the order.
 */
@StableApi
public final class Orders {
  private final OrderDelivery delivery;

  @InternalApi
  public Orders(OrderDelivery delivery) {
    this.delivery = delivery;
  }

  /** Adds the orders in which any of the messages are lost. */
  public Orders orLost() {
    delivery.allowLoss();
    return this;
  }

  /** Adds the orders in which any of the messages arrive twice. */
  public Orders orDoubled() {
    delivery.allowCopies();
    return this;
  }

  /**
   * Leaves out the orders in which a message overtakes an earlier one from the same process to the
   * same actor or member. Use it for code that relies on Pekko's ordering of messages.
   */
  public Orders withoutOvertaking() {
    delivery.forbidOvertaking();
    return this;
  }

  /**
   * Adds an action that runs once in each order, at any place among the messages.
   *
   * @param name identifies the action in the list of steps, and must differ from the names of the
   *     other actions
   */
  public Orders with(String name, Runnable action) {
    delivery.add(name, action);
    return this;
  }

  /**
   * Limits the number of orders for each seed. If there are more, the kit runs a random sample and
   * says so. The default is 10,000 for a {@link Cluster}, and 200 for an {@code
   * ApplicationCluster}.
   */
  public Orders atMost(int orders) {
    delivery.limit(orders);
    return this;
  }

  /**
   * Delivers the messages and runs the actions in the order chosen for this run, and then stops
   * holding messages.
   *
   * @return the steps, such as {@code deliver Heartbeat a->b}, {@code lose Heartbeat a->b #2} for
   *     the second such message, {@code copy Heartbeat a->c} for the first of two arrivals, and
   *     {@code run crash} for an action
   * @throws AssertionError if no message is held, or if the test behaves differently when it is run
   *     again
   */
  public List<String> run() {
    return delivery.run(null);
  }

  /**
   * Runs one given order, for a regression test. After the given steps, the remaining messages
   * arrive in the order in which they were sent, and the remaining actions run.
   *
   * @param steps one step on each line, as a failure report prints them. Each step names a message.
   *     If that message is not held, the step uses a held message that differs only in its receiver
   *     or its sender. If no such message is held, the step waits until the named message is sent
   * @return all steps, as for {@link #run()}
   * @throws IllegalArgumentException if a step never becomes possible
   */
  public List<String> run(String steps) {
    return delivery.run(Objects.requireNonNull(steps, "steps"));
  }
}

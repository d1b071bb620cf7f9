package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.testkit.KeyValueSwarm.Variant;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.keyvalue.KeyValueClients.Asker;
import io.pekkoraft.testkit.keyvalue.KeyValueClients.ReplyHandler;
import io.pekkoraft.testkit.keyvalue.KeyValueMachine;
import io.pekkoraft.testkit.linearizability.KeyValueReply;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects bugs that are visible to clients, and expects one of two checks to catch each. The test
 * names call the first check "the search": it checks the clients' history for linearizability. They
 * call the second check "the order of commits": it is {@link KeyValueOracle}, which replays the
 * committed commands and compares the replies.
 */
@Tag("mutants")
class KeyValueMutantsTest {
  private static final int SEEDS = 20;

  /**
   * @param asker wraps the correct client in a faulty one
   */
  private static Variant withFaultyClient(UnaryOperator<Asker<SimulatedMember>> asker) {
    return new Variant(KeyValueMachine::new, asker, simulation -> {}, false, true);
  }

  private static void assertCaught(String mutant, String by, Variant variant) {
    assertCaught(mutant, List.of(by), variant);
  }

  /**
   * @param by the message of the first failure must contain one of these texts
   */
  private static void assertCaught(String mutant, List<String> by, Variant variant) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      try {
        KeyValueSwarm.run(seed, "a mutant: " + mutant, variant);
      } catch (AssertionError caught) {
        String why = String.valueOf(caught.getMessage());
        System.out.println(
            mutant + ": seed " + seed + ", by " + why.lines().findFirst().orElse(""));
        assertThat(why).containsAnyOf(by.toArray(String[]::new));
        KeyValueSwarm.run(seed, "without the mutant: " + mutant, Variant.honest(variant.search()));
        return;
      }
    }
    throw new AssertionError(mutant + " is not caught");
  }

  // --- bugs in the client

  @Test
  void a_stale_local_read_answered_as_linearizable_is_caught_by_the_search() {
    assertCaught(
        "reads what one member has applied",
        "not linearizable",
        withFaultyClient(
            honest -> (node, request, callback) -> readLocally(honest, node, request, callback)));
  }

  private static void readLocally(
      Asker<SimulatedMember> honest,
      SimulatedMember node,
      KeyValueRequest request,
      ReplyHandler callback) {
    if (request instanceof KeyValueRequest.Get && node.isRunning()) {
      KeyValueMachine machine = KeyValueGroup.machineOf(node);
      callback.onOutcome(
          new Outcome.Committed(machine.appliedIndex(), new byte[0]),
          new KeyValueReply.Value(machine.value(request.key())));
    } else {
      honest.ask(node, request, callback);
    }
  }

  @Test
  void the_search_catches_a_retry_after_an_unknown_outcome() {
    assertCaught(
        "sends again what may have been done",
        "not linearizable",
        withFaultyClient(
            honest -> (node, request, callback) -> again(honest, node, request, callback)));
  }

  private static void again(
      Asker<SimulatedMember> honest,
      SimulatedMember node,
      KeyValueRequest request,
      ReplyHandler callback) {
    honest.ask(
        node,
        request,
        (outcome, reply) -> {
          if (outcome instanceof Outcome.Indeterminate) {
            again(honest, node, request, callback);
          } else {
            callback.onOutcome(outcome, reply);
          }
        });
  }

  @Test
  void the_reply_of_another_request_is_caught_by_the_search() {
    KeyValueReply[] last = new KeyValueReply[1];
    assertCaught(
        "hands out the reply of the read before",
        "not linearizable",
        withFaultyClient(honest ->
            (node, request, callback) ->
                honest.ask(
                    node,
                    request,
                    (outcome, reply) -> {
                      KeyValueReply before = last[0];
                      if (reply instanceof KeyValueReply.Value) {
                        last[0] = reply;
                        callback.onOutcome(outcome, before == null ? reply : before);
                      } else {
                        callback.onOutcome(outcome, reply);
                      }
                    })));
  }

  // --- bugs in the members

  /** Applies each append twice. All members have this bug, so their states still agree. */
  private static final class AppliesTwice extends KeyValueMachine {
    @Override
    protected KeyValueReply apply(KeyValueRequest request) {
      KeyValueReply first = super.apply(request);
      return request instanceof KeyValueRequest.Append ? super.apply(request) : first;
    }
  }

  private static Variant appliesTwice(boolean oracle) {
    return new Variant(AppliesTwice::new, asker -> asker, simulation -> {}, oracle, !oracle);
  }

  @Test
  void a_command_applied_twice_is_caught_by_the_order_of_commits() {
    assertCaught(
        "applies twice",
        List.of("I17 the answer is what the order", "a local read shows the state of its index"),
        appliesTwice(true));
  }

  @Test
  void a_command_applied_twice_is_caught_by_the_search() {
    assertCaught("applies twice", "not linearizable", appliesTwice(false));
  }

  /** Returns ports that give each caller the result of another entry in the batch. */
  private static NodePorts mixesUpRequests(SimulatedMember node, NodePorts own) {
    return (NodePorts)
        Proxy.newProxyInstance(
            NodePorts.class.getClassLoader(),
            new Class<?>[] {NodePorts.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("apply")) {
                List<@Nullable ClientRequest> requests = new ArrayList<>();
                ((List<?>) arguments[1]).forEach(one -> requests.add((ClientRequest) one));
                Collections.rotate(requests, 1);
                arguments[1] = requests;
              }
              try {
                return method.invoke(own, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Test
  void the_reply_of_another_request_is_caught_by_the_order_of_commits() {
    assertCaught(
        "mixes up requests",
        "I17 what is acknowledged is committed",
        new Variant(
            KeyValueMachine::new,
            asker -> asker,
            simulation -> simulation.tampering().withPorts(KeyValueMutantsTest::mixesUpRequests),
            true,
            false));
  }
}

package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.testkit.engine.LinkConditions;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the flushes and round trips that one request has to wait for, one after the other. In this
 * simulation only flushes and round trips take time, so both counts can be derived from the
 * request's latency. If the request waited for a timer, the latency would reveal that too.
 */
class CriticalPathTest {
  private static final long FLUSH_NANOS = 1_000_000;
  private static final long ROUND_TRIP_NANOS = 140_000;
  private static final Duration LIMIT = Duration.ofSeconds(1);

  enum Request {
    WRITE,
    READ,
    LEASE_READ,
    /**
     * A linearizable read during a write. A follower has forwarded that write, and so far only the
     * leader has it on disk.
     */
    READ_BESIDE_WRITE
  }

  @ParameterizedTest
  @CsvSource({
    "APPLICATION, 3, WRITE,             leader,   1, 1",
    "APPLICATION, 3, WRITE,             follower, 1, 2",
    "APPLICATION, 3, READ,              leader,   0, 1",
    "APPLICATION, 3, READ,              follower, 0, 2",
    "APPLICATION, 3, LEASE_READ,        leader,   0, 0",
    "APPLICATION, 3, LEASE_READ,        follower, 0, 1",
    "PARTITION,   3, WRITE,             leader,   1, 1",
    "PARTITION,   3, WRITE,             follower, 1, 1",
    "PARTITION,   5, WRITE,             follower, 1, 2",
    "PARTITION,   3, READ,              leader,   0, 1",
    "PARTITION,   3, READ,              follower, 0, 2",
    "PARTITION,   3, LEASE_READ,        leader,   0, 0",
    "PARTITION,   3, LEASE_READ,        follower, 0, 1",
    "PARTITION,   3, READ_BESIDE_WRITE, leader,   0, 1",
    "PARTITION,   3, READ_BESIDE_WRITE, follower, 0, 2"
  })
  void a_request_takes_exactly_the_listed_number_of_flushes_and_round_trips(
      GroupPolicy policy, int voters, Request request, String at, int flushes, int roundTrips) {
    Cluster cluster = start(policy, voters);
    String leader = cluster.awaitLeader();
    String follower = cluster.others(leader).get(0);
    cluster.elapse(550);
    cluster.commit(leader);
    if (request == Request.READ_BESIDE_WRITE) {
      cluster.others(leader).forEach(cluster::holdWrites);
      cluster.propose(follower);
      cluster.elapse(2);
    }
    Duration begun = cluster.now();

    SimulatedMember member = cluster.member(at.equals("leader") ? leader : follower);
    Outcome outcome = cluster.await(send(cluster.simulator(), member, request));

    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    assertThat(cluster.now().minus(begun))
        .hasNanos(flushes * FLUSH_NANOS + roundTrips * ROUND_TRIP_NANOS);
  }

  private static Cluster start(GroupPolicy policy, int voters) {
    Simulator simulation = CheckedSimulator.of(voters, Cluster.SETTINGS, 0, 1, "CriticalPathTest");
    simulation.options().usePolicy(policy);
    simulation.options().setDisk(FLUSH_NANOS, FLUSH_NANOS + 1);
    simulation.options().setApply(0);
    long oneWay = ROUND_TRIP_NANOS / 2;
    LinkConditions steady = new LinkConditions(0, 0, false, oneWay, oneWay, 0, 0);
    for (int from = 0; from < voters; from++) {
      for (int to = 0; to < voters; to++) {
        simulation.network().link(from, to).set(steady);
      }
    }
    simulation.nodes().forEach(SimulatedMember::start);
    return new Cluster(simulation);
  }

  private static CompletableFuture<Outcome> send(
      Simulator simulation, SimulatedMember member, Request request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    if (request == Request.WRITE) {
      simulation.operations().propose(member, new byte[8], 0, LIMIT, outcome::complete);
    } else {
      ReadConsistency level =
          request == Request.LEASE_READ ? ReadConsistency.lease() : ReadConsistency.linearizable();
      simulation.operations().read(member, new byte[0], level, LIMIT, outcome::complete);
    }
    return outcome;
  }
}

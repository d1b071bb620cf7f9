package io.pekkoraft.actors.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedActor;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedRequest;
import io.pekkoraft.structures.MapUpdate;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of docs/actors-and-streams.md with real actor systems, sockets and files. Node
 * a is the member, and b is a client.
 */
@Tag("slow")
class ActorsAndStreamsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path temp;
  private final List<ActorTestKit> processes = new ArrayList<>();

  @AfterEach
  void stop() {
    processes.forEach(ActorTestKit::shutdownTestKit);
  }

  private ActorTestKit start(int port, int memberPort, String own) {
    Config config =
        ConfigFactory.parseString(
                """
                include classpath("pekko-raft-application.conf")
                pekko.loglevel = ERROR
                pekko.actor.provider = remote
                pekko.actor.serialization-bindings { "%s" = jackson-cbor }
                pekko.actor.testkit.typed { single-expect-default = 60 s, system-shutdown-default = 60 s }
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                pekko-raft.node.members = [ { id = a, host = "127.0.0.1", port = %d } ]
                %s
                """
                    .formatted(CborSerializable.class.getName(), port, memberPort, own))
            .withFallback(ConfigFactory.load());
    ActorTestKit process = ActorTestKit.create("shop", config);
    processes.add(0, process);
    return process;
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().copy().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Test
  void the_documented_examples_run() {
    List<Integer> ports = FreePorts.take(2);
    String node = "pekko-raft.node { id = a, data-dir = \"%s\" }".formatted(temp);
    ActorTestKit a = start(ports.get(0), ports.get(0), node);
    ActorTestKit b = start(ports.get(1), ports.get(0), "");
    sellTickets(a, b);

    Structures here = new Structures();
    RaftGroup member = PekkoRaft.get(a.system()).start("shared", here);
    TestProbe<String> leaders = a.createTestProbe();
    a.spawn(Recipes.leaderReporter(member, leaders.getRef()));
    leaders.expectMessage("The leader is a");
    TestProbe<String> members = a.createTestProbe();
    CompletionStage<Done> events = Recipes.reportMembers(a.system(), member, members.getRef());
    assertThat(members.receiveMessage()).startsWith("The members are");

    RaftStructures shared = RaftStructures.of(a.system(), member, here, LIMIT);
    TestProbe<String> invoices = a.createTestProbe();
    a.spawn(Recipes.invoices(shared.counter("invoices")))
        .tell(new Recipes.NextInvoice(invoices.getRef()));
    invoices.expectMessage("invoice 1");
    followMap(a, shared);

    await(member.stop(LIMIT));
    await(events);
  }

  private static void sellTickets(ActorTestKit a, ActorTestKit b) {
    ActorRef<Checkout.Message> checkout = a.spawn(Checkout.create());
    ReplicatedRef<Integer> handle = PekkoRaft.get(b.system()).connect(new Stock());
    await(handle.whenReady());
    TestProbe<String> customer = a.createTestProbe();
    checkout.tell(new Checkout.Order(60, customer.getRef()));
    customer.expectMessage("booked");
    checkout.tell(new Checkout.Order(60, customer.getRef()));
    customer.expectMessage("sold out");

    assertThat(await(Recipes.book(b.system(), handle, Source.from(List.of(5, 99, 5)))))
        .containsExactly(true, false, true);
    ActorRef<ReplicatedRequest<Integer>> stock = b.spawn(ReplicatedActor.create(handle));
    assertThat(await(Recipes.left(b.system(), stock))).isEqualTo(30);

    TestProbe<StatusReply<Boolean>> atA = a.createTestProbe();
    String path = ActorRefResolver.get(a.system()).toSerializationFormat(atA.getRef());
    ActorRef<StatusReply<Boolean>> remote = ActorRefResolver.get(b.system()).resolveActorRef(path);
    stock.tell(ReplicatedRequest.command(new Stock.Take(1), remote));
    atA.expectMessage(StatusReply.success(true));
    handle.close();
    stock.tell(ReplicatedRequest.command(new Stock.Take(1), remote));
    assertThat(atA.receiveMessage().getError())
        .isInstanceOfSatisfying(
            RaftRequestException.class,
            failure -> assertThat(failure.outcome()).isInstanceOf(Outcome.Rejected.class));

    checkout.tell(new Checkout.Order(0, customer.getRef()));
    assertThat(customer.receiveMessage()).startsWith("not booked").contains("NO_TICKETS");
  }

  private static void followMap(ActorTestKit a, RaftStructures shared) {
    RaftMap<String> services = shared.map("services", Codec.text()).withTimeout(LIMIT);
    await(services.put("mail/1", "one")).answer();
    MapUpdate<String> listed = await(services.watch("mail/").runWith(Sink.head(), a.system()));
    TestProbe<Map<String, String>> copies = a.createTestProbe();
    CompletionStage<Done> following =
        Recipes.followMailServers(a.system(), services, copies.getRef()::tell);
    copies.expectMessage(Map.of("mail/1", "one"));
    await(services.put("web/1", "other")).answer();
    await(services.put("mail/2", "two")).answer();
    copies.expectMessage(Map.of("mail/1", "one", "mail/2", "two"));
    assertThat(await(Recipes.resume(services, listed).runWith(Sink.head(), a.system())).entries())
        .extracting(RaftEntry::key)
        .containsExactly("mail/2");

    shared.close();
    assertThatThrownBy(() -> await(following)).hasCauseInstanceOf(WatchException.class);
  }
}

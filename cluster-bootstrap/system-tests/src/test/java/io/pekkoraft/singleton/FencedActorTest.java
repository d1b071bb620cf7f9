package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.actor.Downing;
import io.pekkoraft.downing.actor.StandInClusterNode;
import io.pekkoraft.session.Session.Acquired;
import io.pekkoraft.singleton.SalesDatabase.Session;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests fencing in three simulated processes, of which only {@code a} has a member. The test spawns
 * the actors itself, in place of Cluster Sharding. The actors' mailboxes do not check the node
 * lease, so an actor keeps running after a successor has replaced it.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FencedActorTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final SalesDatabase database = new SalesDatabase();
  private final List<Long> tokens = new ArrayList<>();
  private final Set<ClusterNode> expelled = new HashSet<>();

  @SuppressWarnings("NullAway.Init") // Each test calls start first.
  private ApplicationCluster cluster;

  private int actors;

  private void start(String settings) {
    String members = "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]\n";
    String client = members + "pekko-raft.node { id = \"\", data-dir = \"\" }";
    cluster =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).session())
            .config(
                settings
                    + """
                    pekko.loglevel = OFF
                    pekko-raft.downing { mode = grant-only, stop-after = 1 s }
                    """)
            .config("a", members)
            .config("b", client)
            .config("c", client)
            .start();
  }

  @AfterEach
  void stop() {
    cluster.close();
    database.close();
  }

  /** Makes {@code b} and {@code c} the nodes of a Cluster. */
  private void startNodeLeases() {
    List<StandInClusterNode> nodes = new ArrayList<>();
    for (String name : List.of("b", "c")) {
      StandInClusterNode node =
          new StandInClusterNode(
              cluster.system(name), nodes.size() + 1, any -> true, one -> expelled.add(one.node()));
      nodes.forEach(node::join);
      nodes.add(node);
    }
    List<String> members = List.of(cluster.machine("a").address().toString());
    cluster.machine("b").run(() -> nodes.get(0).start(members, () -> 0));
    cluster.machine("c").run(() -> nodes.get(1).start(members, () -> 0));
    cluster.await(
        "both leases",
        LIMIT,
        () -> cluster.others("a").stream().allMatch(name -> cluster.on(name, Downing::mayRun)));
  }

  private void freezeUntilExpelled(String name) {
    cluster.pause(name);
    cluster.await("the expulsion", LIMIT, () -> !expelled.isEmpty());
  }

  private <T> ActorRef<T> spawn(String at, Function<ActorSystem<?>, Behavior<T>> behavior) {
    return cluster.on(
        at, system -> system.systemActorOf(behavior.apply(system), "n" + actors++, Props.empty()));
  }

  private void tell(String at, ActorRef<String> actor, String... messages) {
    cluster.machine(at).run(() -> List.of(messages).forEach(actor::tell));
  }

  private static <T> Behavior<T> restarting(Behavior<T> behavior) {
    return Behaviors.supervise(behavior)
        .onFailure(
            SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(100), Duration.ofMillis(100), 0));
  }

  private Behavior<String> recordingItsToken() {
    return Fenced.withToken(token -> {
      tokens.add(token.value());
      return Behaviors.ignore();
    });
  }

  /**
   * Returns an actor that inserts each message into the database. Like a projection, it survives
   * the failure of a transaction.
   */
  private static Behavior<String> seller(DataSource source, List<String> failed) {
    return Behaviors.receiveMessage(item -> {
      try (Connection connection = source.getConnection();
          Statement statement = connection.createStatement()) {
        statement.executeUpdate("INSERT INTO sale (item) VALUES ('" + item + "')");
      } catch (SQLException refused) {
        failed.add(item);
      }
      return Behaviors.same();
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void fencing_prevents_duplicates_when_a_replaced_projection_resumes(boolean isFenced) {
    start("include classpath(\"pekko-raft-journal.conf\")\n" + SalesDatabase.SETTINGS);
    startNodeLeases();
    var created =
        cluster.on(
            "a",
            system ->
                JdbcProjection.createTablesIfNotExists(() -> new Session(database.pool), system));
    cluster.await("the offset table", LIMIT, created);
    int id = Persistence.get(cluster.system("a")).sliceForPersistenceId("Order|7") / 256;
    List<ActorSystem<?>> starts = new ArrayList<>();
    Function<ActorSystem<?>, Behavior<ProjectionBehavior.Command>> projection =
        system ->
            isFenced
                ? restarting(
                    Fenced.withDataSource(
                        database.pool,
                        "sales",
                        fenced -> {
                          starts.add(system);
                          return SalesProjections.sales(system, id, fenced);
                        }))
                : SalesProjections.sales(system, id, database.pool);
    ActorRef<String> order = spawn("a", system -> new Order());
    spawn("b", projection);
    tell("a", order, "tea");
    cluster.await("the tea", LIMIT, () -> database.sales().contains("tea"));

    freezeUntilExpelled("b");
    spawn("c", projection);
    tell("a", order, "milk");
    cluster.await("the milk", LIMIT, () -> database.sales().contains("milk"));
    cluster.resume("b");
    cluster.elapse(Duration.ofSeconds(8)); // beyond the projection's own back-off
    tell("a", order, "rice");
    cluster.elapse(Duration.ofSeconds(1));

    if (isFenced) {
      assertThat(database.sales()).containsExactly("tea", "milk", "rice");
      assertThat(starts).containsExactly(cluster.system("b"), cluster.system("c"));
    } else {
      assertThat(database.sales()).containsExactly("tea", "milk", "milk", "rice", "rice");
    }
  }

  @Test
  void an_instance_that_is_replaced_before_it_has_a_token_never_gets_one() {
    start("");
    startNodeLeases();
    cluster.isolate("b");
    spawn("b", system -> recordingItsToken());
    freezeUntilExpelled("b");
    spawn("c", system -> recordingItsToken());
    cluster.await("the successor's token", LIMIT, () -> tokens.size() == 1);

    cluster.heal();
    cluster.resume("b");
    cluster.elapse(Duration.ofSeconds(10));

    assertThat(tokens).hasSize(1);
  }

  @Test
  void an_instance_restarts_with_a_greater_token_when_the_database_rejects_it() {
    start("");
    List<String> failed = new ArrayList<>();
    Behavior<String> seller =
        restarting(Fenced.withDataSource(database.pool, "sales", fenced -> seller(fenced, failed)));
    ActorRef<String> rightful = spawn("b", system -> seller);
    tell("b", rightful, "tea", "milk");
    cluster.await("two sales", LIMIT, () -> database.sales().size() == 2);
    tell("c", spawn("c", system -> seller), "rice");
    cluster.await("the intruder's sale", LIMIT, () -> database.sales().size() == 3);

    tell("b", rightful, "salt", "soap");
    cluster.await("the refusals", LIMIT, () -> failed.size() == 2);
    cluster.elapse(Duration.ofMillis(10));
    tell("b", rightful, "jam");
    cluster.await("the jam", LIMIT, () -> database.sales().size() == 4);

    assertThat(database.sales()).containsExactly("tea", "milk", "rice", "jam");
  }

  @Test
  void an_actor_starts_while_its_database_is_down() {
    start("");
    database.close();
    List<String> failed = new ArrayList<>();
    Behavior<String> seller =
        Fenced.withDataSource(database.pool, "sales", fenced -> seller(fenced, failed));

    tell("b", spawn("b", system -> seller), "tea", "milk");

    cluster.await("both attempts", LIMIT, () -> failed.size() == 2);
    assertThat(failed).containsExactly("tea", "milk");
  }

  @Test
  void an_actor_waits_for_a_wiped_group_and_still_gets_a_greater_token() {
    start("");
    spawn("b", system -> recordingItsToken());
    cluster.await("the first token", LIMIT, () -> tokens.size() == 1);
    cluster.crash("a");
    cluster.machine("a").disk().wipe();

    spawn("c", system -> recordingItsToken());
    cluster.elapse(Duration.ofSeconds(7));
    cluster.start("a");

    cluster.await("the second token", LIMIT, () -> tokens.size() == 2);
    assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
  }

  @Test
  void actors_that_start_together_share_token_requests_and_leave_no_lease_held() {
    start("");
    for (int i = 0; i < 500; i++) {
      spawn("b", system -> recordingItsToken());
    }
    cluster.await("all tokens", LIMIT, () -> tokens.size() == 500);
    assertThat(Set.copyOf(tokens)).hasSizeLessThanOrEqualTo(2);

    cluster.elapse(Duration.ofSeconds(1));
    long life = PekkoRaft.get(cluster.system("b")).session().id().life();
    var taken =
        cluster.on(
            "c",
            system ->
                PekkoRaft.get(system)
                    .session()
                    .acquire("fencing-token/" + life + "/0", "c", LIMIT, LIMIT, lost -> {}));
    assertThat(cluster.await("the name", LIMIT, taken)).isInstanceOf(Acquired.Granted.class);
  }
}

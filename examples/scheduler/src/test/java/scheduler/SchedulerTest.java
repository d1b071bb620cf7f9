package scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs three whole processes of the scheduler. Their virtual time begins at midnight. */
class SchedulerTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Jobs.State>> jobs =
      new IdentityHashMap<>();
  private final List<String> lines = new ArrayList<>();

  final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> jobs.put(system, Main.start(system, lines::add)));

  private void ask(ApplicationCluster cluster, Command<Done> command) {
    var reply = cluster.on("a", system -> jobs.get(system).ask(command));
    cluster.await("a reply", LIMIT, reply);
  }

  @ApplicationTest(seeds = 2)
  void every_job_is_finished_whatever_happens_to_its_worker(ApplicationCluster cluster) {
    List<String> reports = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      ask(cluster, new Jobs.Submit("job" + i));
      reports.add("Finished job" + i);
    }

    cluster.faults(Duration.ofSeconds(20));
    cluster.await("all reports", LIMIT, () -> lines.containsAll(reports));
  }

  @ApplicationTest(seeds = 1)
  void a_daily_job_that_was_due_during_an_outage_runs_once_after_it(ApplicationCluster cluster) {
    ask(cluster, new Jobs.Daily("backup", LocalTime.of(3, 0)));
    cluster.elapse(Duration.ofSeconds(5));
    assertEquals(List.of(), lines);

    cluster.names().forEach(cluster::crash);
    cluster.elapse(Duration.ofHours(4));
    cluster.names().forEach(cluster::start);
    cluster.elapse(Duration.ofSeconds(20));

    assertEquals(List.of("Working on backup", "Finished backup"), lines);
  }
}

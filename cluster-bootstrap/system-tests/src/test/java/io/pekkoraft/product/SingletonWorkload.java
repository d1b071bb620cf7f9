package io.pekkoraft.product;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.session.Session;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.Instances;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** Checks that a singleton has one active instance at a time, and that every process reaches it. */
final class SingletonWorkload implements Workload {
  static final String NAME = "singleton";

  private final Instances instances = Instances.of(NAME);
  private final Run run;

  /** The action to run when each message arrives. A message is an index into this list. */
  private final List<Runnable> arrivals = new ArrayList<>();

  SingletonWorkload(Run run) {
    this.run = run;
  }

  @Override
  public void start(AppProcess process) {
    ActorRef<String> proxy =
        RaftSingleton.get(process.system)
            .init(
                RaftSingletonActor.of(
                        token ->
                            instances.observed(
                                ordered(token.value()), instance(process, token.value())),
                        NAME)
                    .withStopMessage(SingletonInstance.STOP));
    process.expect(Group.COORDINATION, NAME);
    process.every(
        300,
        () -> {
          long sent = run.now();
          arrivals.add(() -> process.served(NAME, sent));
          proxy.tell(String.valueOf(arrivals.size() - 1));
        });
  }

  private Behavior<String> instance(AppProcess process, long token) {
    Session session = PekkoRaft.get(process.system).session();
    return SingletonInstance.create(
        run,
        process,
        () -> session.holds("singleton/" + NAME, token),
        number -> arrivals.get(number).run());
  }

  /**
   * Returns a token that is comparable across restores. A group that was restored or formed again
   * derives its tokens from the wall clock, so wrong clocks can make them decrease. In runs with
   * wrong clocks, adding three hours per {@link Era} keeps the tokens increasing.
   */
  private long ordered(long token) {
    long hours = EntityWorkload.setsClocksWrong(run) ? 3L * run.journal.era() : 0;
    return token + TimeUnit.HOURS.toMicros(hours);
  }
}

package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.search.Choices;
import java.util.function.UnaryOperator;

/** The common interface of both test kits, for the JUnit extensions. */
interface SeededKit {

  long seed();

  SeededKit seed(long number);

  /** Returns how many runs may be spent on a failure. Those of a group are much shorter. */
  default int runsForShrinking() {
    return this instanceof OfRaft ? 1_000 : 300;
  }

  /**
   * Starts a cluster.
   *
   * @param replay the command that repeats the run
   */
  Started start(String replay);

  /**
   * A started cluster. Although the enclosing interface is package-private, this record is
   * implicitly public. So changing its components would break compatibility with earlier releases.
   *
   * @param check checks the invariants at the end of the test
   */
  record Started(Object cluster, Runnable check, UnaryOperator<String> report, Runnable close) {
    Choices choices() {
      return cluster instanceof Cluster group
          ? group.choices()
          : ((ApplicationCluster) cluster).choices();
    }
  }

  /** Adapts a {@link RaftTestKit}, whose clusters need no closing. */
  record OfRaft(RaftTestKit kit) implements SeededKit {

    @Override
    public long seed() {
      return kit.seed();
    }

    @Override
    public SeededKit seed(long number) {
      return new OfRaft(kit.seed(number));
    }

    @Override
    public Started start(String replay) {
      Cluster cluster = kit.replayedBy(replay).start();
      return new Started(cluster, cluster::finish, cluster::report, () -> {});
    }
  }

  /** Adapts an {@link ApplicationTestKit}. */
  record OfApplication(ApplicationTestKit kit) implements SeededKit {

    @Override
    public long seed() {
      return kit.seed();
    }

    @Override
    public SeededKit seed(long number) {
      return new OfApplication(kit.seed(number));
    }

    @Override
    public Started start(String replay) {
      ApplicationCluster cluster = kit.replayedBy(replay).start();
      return new Started(cluster, cluster::finish, cluster::report, cluster::close);
    }
  }
}

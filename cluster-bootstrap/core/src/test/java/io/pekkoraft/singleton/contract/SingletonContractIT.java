package io.pekkoraft.singleton.contract;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tests of the three contract interfaces, which compare Pekko's singleton with ours. All
 * tests share the same three-node clusters, because a cluster is slow to start.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SingletonContractIT implements DeliveryContract, HandoverContract, FailureContract {
  private SideBySide all;

  @BeforeAll
  void create(@TempDir Path temp) {
    all = new SideBySide(temp, 3);
  }

  @AfterAll
  void close() {
    all.close();
  }

  /** Restarts the nodes that an earlier test has ended. */
  @Override
  public SideBySide threeNodes() {
    all.each(FormCluster::complete);
    return all;
  }
}

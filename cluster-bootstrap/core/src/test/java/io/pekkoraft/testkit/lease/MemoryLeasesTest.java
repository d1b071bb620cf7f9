package io.pekkoraft.testkit.lease;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** A correct lease implementation passes all tests of the contract. */
@Tag("slow")
class MemoryLeasesTest extends LeaseContract {
  private static final MemoryLeases LEASES = new MemoryLeases(MemoryLeases.Fault.NONE);

  @AfterAll
  static void close() {
    LEASES.close();
  }

  @Override
  protected LeaseHarness harness() {
    return LEASES;
  }
}

package io.pekkoraft.product;

/** A trouble that passes, and that destroys no stored data. */
record Fault(String name, Strike strike) {

  interface Strike {

    /**
     * May let time pass.
     *
     * @return ends the fault, and must not let time pass
     */
    Runnable at(Run run, Node victim);
  }
}

package io.pekkoraft.product;

/** A transient fault that destroys no durable data. */
record Fault(String name, Strike strike) {

  interface Strike {

    /**
     * Injects the fault. This method may advance virtual time.
     *
     * @return an action that ends the fault without advancing time
     */
    Runnable at(Run run, Node victim);
  }
}

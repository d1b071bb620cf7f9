package io.pekkoraft.bench;

import java.util.concurrent.CompletableFuture;

/** A group of three real members that can be put under load. Used by one thread. */
interface Group extends AutoCloseable {

  /** Waits for a leader, and runs the load in the leader's process. */
  CompletableFuture<LoadResult> start(Load load);

  /** Waits until every member has applied the given number of commands. */
  void awaitApplied(long commands);

  /** Returns the combined usage of all processes and members. */
  Usage usage();

  /** Ends the members, and their processes if they have their own. */
  @Override
  void close();
}

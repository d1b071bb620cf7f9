package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;

/**
 * Describes the correct behaviour of a system as a sequential model, which performs one operation
 * at a time and never fails. The methods are called by one thread and must have no side effects.
 *
 * @param <S> the type of the state, which must be immutable and implement {@code equals} and {@code
 *     hashCode}
 * @param <I> the type of the requests
 * @param <O> the type of the responses
 */
@StableApi
public interface Specification<S, I, O> {

  /** The state after an operation, and the response to its client. */
  record Step<S, O>(S state, O output) {}

  /** Returns the state of each partition before the first operation. */
  S initial();

  /**
   * Performs an operation. This method must accept every input in every state. If the system
   * refuses an input, return that refusal as the output.
   */
  Step<S, O> step(S state, I input);

  /**
   * Returns whether a client may have seen {@code observed} when the specification says {@code
   * expected}. The default is equality; override it if clients do not see the whole output.
   */
  default boolean agrees(O expected, O observed) {
    return expected.equals(observed);
  }

  /**
   * Returns the partition of an operation, which is usually its key. Operations of different
   * partitions must not affect each other. Each partition is then checked separately, which is much
   * faster. This is valid because linearizability is a local property (Herlihy and Wing). By
   * default, all operations are in one partition.
   */
  default Object partition(I input) {
    return "all";
  }
}

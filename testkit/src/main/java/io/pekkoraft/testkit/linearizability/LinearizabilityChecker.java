package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.linearizability.ClientOperation.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether a history is linearizable. That is the case if each operation can be assigned a
 * single moment between its call and its return, such that performing the operations in that order
 * gives the outputs that the clients saw. The {@link Specification} defines the correct outputs.
 *
 * <pre>{@code
 * History<Ask, Long> history = new History<>();
 * var call = history.invoke("client 1", Ask.NEXT);
 * // Send the request to the system under test, then record how it ended.
 * call.returned(1L); // or failed(), or unknown()
 *
 * new LinearizabilityChecker<>(new Tickets()).check(history).orFail(); // your Specification
 * }</pre>
 *
 * <p>The specification divides the operations into independent partitions, usually by key. The
 * checker searches each partition separately, with the algorithm of Wing and Gong. As Lowe
 * proposed, it caches each <em>search configuration</em> that it visits. Such a configuration
 * consists of the operations that are ordered so far, and the resulting state. The search does not
 * use recursion, so histories may be long. It becomes slow with many concurrent operations on one
 * key, especially if their outcomes are unknown.
 *
 * @param <S> the type of the state
 * @param <I> the type of the requests
 * @param <O> the type of the responses
 */
@StableApi
public final class LinearizabilityChecker<S, I, O> {

  /**
   * The default limit on search configurations per partition. A search that reaches this limit
   * needs about 200 MB of memory.
   */
  public static final long DEFAULT_BUDGET = 2_000_000;

  private final Specification<S, I, O> specification;
  private final long budget;

  /** Creates a checker with the {@link #DEFAULT_BUDGET}. */
  public LinearizabilityChecker(Specification<S, I, O> specification) {
    this(specification, DEFAULT_BUDGET);
  }

  /**
   * Creates a checker with the given budget.
   *
   * @param budget how many search configurations to examine per partition before giving up. Each
   *     configuration is kept in memory
   */
  public LinearizabilityChecker(Specification<S, I, O> specification, long budget) {
    this.specification = specification;
    this.budget = budget;
  }

  /** Checks the operations that were recorded so far. */
  public Verdict check(History<I, O> history) {
    return check(history.operations());
  }

  /**
   * Checks operations that are given in any order. If one partition is {@link
   * Verdict.NotLinearizable} and another is {@link Verdict.Unknown}, the former is returned.
   */
  public Verdict check(Collection<ClientOperation<I, O>> operations) {
    Map<Object, List<ClientOperation<I, O>>> partitions = new LinkedHashMap<>();
    for (ClientOperation<I, O> operation : operations) {
      if (operation.outcome() != Outcome.FAILED) {
        partitions
            .computeIfAbsent(specification.partition(operation.input()), any -> new ArrayList<>())
            .add(operation);
      }
    }
    long configurations = 0;
    Verdict unknown = null;
    for (Map.Entry<Object, List<ClientOperation<I, O>>> partition : partitions.entrySet()) {
      Search<S, I, O> search = new Search<>(specification, partition.getValue(), budget);
      switch (search.run()) {
        case FOUND -> {}
        case NONE -> {
          return new Verdict.NotLinearizable(
              new ViolationReport<>(specification, budget)
                  .of(partition.getKey(), partition.getValue(), search.blockedAt()));
        }
        case GAVE_UP -> unknown = new Verdict.Unknown(search.whyGaveUp(partition.getKey()));
      }
      configurations += search.configurations();
    }
    return unknown != null ? unknown : new Verdict.Linearizable(operations.size(), configurations);
  }
}

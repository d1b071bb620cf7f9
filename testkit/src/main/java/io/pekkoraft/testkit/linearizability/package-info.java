/**
 * Checks whether a system behaved linearizably, as seen by its clients. A {@link
 * io.pekkoraft.testkit.linearizability.History} records their requests and responses. A {@link
 * io.pekkoraft.testkit.linearizability.Specification} says what a single process without faults
 * would have answered. {@link io.pekkoraft.testkit.linearizability.LinearizabilityChecker} searches
 * for an order of the operations that explains all responses.
 */
@NullMarked
package io.pekkoraft.testkit.linearizability;

import org.jspecify.annotations.NullMarked;

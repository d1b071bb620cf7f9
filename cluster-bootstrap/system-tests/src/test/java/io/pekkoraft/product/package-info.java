/**
 * A random test of the whole product, which drives complete actor systems through the public API on
 * virtual time. {@code ProductSwarmTest} is the entry point. {@code Draw} chooses a {@code Mix} of
 * features for a seed, and {@code Run} executes it.
 *
 * <p>A run has at least three rounds. Each consists of one {@code Operation}, a few {@code Fault}s,
 * and the liveness check in {@code Service}. {@code Workload}s send requests throughout, and check
 * each reply against an {@code Invariant}. Some runs add rounds that stop, restart and delete
 * groups, or that administer the journal.
 *
 * <p>To add a workload, an operation or a fault, write it and list it in {@code Catalog}. To add an
 * invariant, name it in {@code Invariant} and call {@code Run.require} where the facts are known. A
 * feature that is only a setting goes into {@code Mix.Feature}. If the product restricts what a
 * feature can be combined with, say so in {@code Rules}.
 */
@NullMarked
package io.pekkoraft.product;

import org.jspecify.annotations.NullMarked;

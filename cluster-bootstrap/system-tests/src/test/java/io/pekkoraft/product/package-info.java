/**
 * One random test of the whole product: whole actor systems on virtual time, used through the
 * public API. {@code ProductSwarmTest} is the entry point, and {@code Run} plays one {@code Mix},
 * which {@code Draw} chooses for a seed.
 *
 * <p>A run starts the processes of its mix, and then plays three rounds. Each round has one {@code
 * Operation}, a few {@code Fault}s, and a check that the {@code Service} returns. {@code Workload}s
 * use the product all the time, and check each answer against an {@code Invariant}. Some runs go on
 * with two more rounds, which stop, restart and delete groups, and with rounds that administer the
 * journal.
 *
 * <p>To add a workload, an operation or a fault, write it and list it in {@code Catalog}. To add an
 * invariant, name it in {@code Invariant} and call {@code Run.require} where the facts are known. A
 * feature that is only a setting goes into {@code Mix.Feature}. If the product restricts what a
 * feature can be combined with, say so in {@code Rules}.
 */
@NullMarked
package io.pekkoraft.product;

import org.jspecify.annotations.NullMarked;

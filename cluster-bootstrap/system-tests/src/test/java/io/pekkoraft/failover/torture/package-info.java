/**
 * Freezes processes and cuts links, and checks that a singleton never has two active instances.
 * Start at {@link TortureSingleton}; the rules are in {@link HandlerRules}.
 */
@NullMarked
package io.pekkoraft.failover.torture;

import org.jspecify.annotations.NullMarked;

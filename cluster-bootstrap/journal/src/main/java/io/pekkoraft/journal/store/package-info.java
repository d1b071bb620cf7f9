/**
 * The sorted key-value store in which a member of the replicated journal keeps its state. Start
 * with the interface {@link io.pekkoraft.journal.store.OrderedStore}. Real processes use {@link
 * io.pekkoraft.journal.store.RocksStore}, and simulated processes use {@link
 * io.pekkoraft.journal.store.MemoryStore}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.store;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

package io.pekkoraft.journal.migration;

/**
 * A store of pekko-persistence-jdbc. An export writes one row for each {@link Item} into the
 * store's main table, which holds its events, snapshots or durable states.
 */
interface JdbcStore extends OtherStore {
  JdbcTables tables();
}

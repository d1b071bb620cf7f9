package io.pekkoraft.journal.migration;

/** A store of pekko-persistence-jdbc. An export writes one row of its main table for each item. */
interface JdbcStore extends OtherStore {
  JdbcTables tables();
}

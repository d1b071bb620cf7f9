/**
 * The values that make up a Raft log and describe a group's members. They do not depend on actors,
 * disks or clocks.
 *
 * <p>Applications mostly use {@link io.pekkoraft.log.NodeId}, {@link io.pekkoraft.log.Member} and
 * {@link io.pekkoraft.log.Configuration}. To understand the log itself, start with {@link
 * io.pekkoraft.log.LogEntry} and {@link io.pekkoraft.log.JournalEvent.LogBatch}, the event in which
 * a node persists its changes.
 */
@NullMarked
package io.pekkoraft.log;

import org.jspecify.annotations.NullMarked;

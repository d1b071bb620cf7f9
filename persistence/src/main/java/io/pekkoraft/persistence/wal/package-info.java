/**
 * The write-ahead log as a Pekko Persistence journal: one log and one flush for all persistent
 * actors of a process. Start at the plug-in, {@link io.pekkoraft.persistence.wal.WalJournal}.
 *
 * <p>The subpackages use no actors. Each depends only on those that follow it in this list:
 *
 * <ul>
 *   <li>{@code inspection}: reads and writes a log that no process has open, for the tools.
 *   <li>{@code store}: the open log, with its writer and its background maintenance.
 *   <li>{@code recovery}: verifies the log when it is opened, and salvages a damaged one.
 *   <li>{@code index}: records where each event that has not been deleted is stored.
 *   <li>{@code format}: the bytes on disk, as specified in {@code docs/internals/format.md}.
 * </ul>
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/** Tests the replicated journal with real processes, networks and file systems under faults. */
@NullMarked
package io.pekkoraft.journal.processes;

import org.jspecify.annotations.NullMarked;

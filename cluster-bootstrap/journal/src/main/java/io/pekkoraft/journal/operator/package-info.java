/**
 * Carries out the requests of {@link io.pekkoraft.journal.admin.JournalAdmin}, and passes them
 * between processes. Start at {@link io.pekkoraft.journal.operator.OperatorRequests}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.operator;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

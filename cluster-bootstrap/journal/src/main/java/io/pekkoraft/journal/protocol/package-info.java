/**
 * The commands, queries and results of the replicated journal, and their encoding. The constructors
 * check their arguments, so that a client and a member agree on what is valid.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.protocol;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code raft journal}. The journal's jar is optional and picocli inspects every
 * command class, so the command classes must not refer to the journal's types.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cli.journal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * The command {@code raft journal}. The journal's jar is optional and picocli inspects every
 * command, so the commands themselves name none of its types.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cli.journal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

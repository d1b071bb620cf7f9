/**
 * Runs one simulated process on virtual time, by replacing the dispatchers, scheduler, remoting and
 * file access of its actor system. Start with {@link
 * io.pekkoraft.testkit.fullstack.process.MachineBoot}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.process;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

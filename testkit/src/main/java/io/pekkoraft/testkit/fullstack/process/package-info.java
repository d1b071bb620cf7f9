/**
 * One simulated process, and the replacements for Pekko's dispatchers, scheduler, remoting and file
 * access with which its actor system runs on virtual time. Start with {@link
 * io.pekkoraft.testkit.fullstack.process.MachineBoot}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.process;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

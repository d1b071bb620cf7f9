/**
 * The files on a simulated disk: how they survive a loss of power, how they are damaged, and which
 * log a member would recover from them.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.storage;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * Utilities for the tests of all modules: {@link io.pekkoraft.testing.Program} starts processes,
 * and {@link io.pekkoraft.testing.Waiting} waits in real time. The root POM compiles these sources
 * with the tests of each module, so they may use only the JDK and Awaitility.
 */
@NullMarked
package io.pekkoraft.testing;

import org.jspecify.annotations.NullMarked;

/**
 * Integrates the test kit with JUnit 5. {@link io.pekkoraft.testkit.junit.RaftTest} runs a test on
 * a simulated group, and {@link io.pekkoraft.testkit.junit.ApplicationTest} runs one on an
 * application's own actor systems. Both repeat the test for any number of seeds. JUnit is an
 * optional dependency of this artifact, so add it to your project yourself.
 */
@NullMarked
package io.pekkoraft.testkit.junit;

import org.jspecify.annotations.NullMarked;

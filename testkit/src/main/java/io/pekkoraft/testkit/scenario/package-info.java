/**
 * Runs scenarios, which are tests written as text: each line has one command, and the events that
 * it causes stand below it. {@code docs/scenarios.md} describes the language. Start with {@link
 * io.pekkoraft.testkit.scenario.ScenarioTests}.
 */
@NullMarked
package io.pekkoraft.testkit.scenario;

import org.jspecify.annotations.NullMarked;

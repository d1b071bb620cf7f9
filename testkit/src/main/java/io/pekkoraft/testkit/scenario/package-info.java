/**
 * Runs scenarios, which are tests written as text. Each line has one command, and is followed by
 * the events that the command should cause. {@code docs/scenarios.md} describes the language. Start
 * with {@link io.pekkoraft.testkit.scenario.ScenarioTests}.
 */
@NullMarked
package io.pekkoraft.testkit.scenario;

import org.jspecify.annotations.NullMarked;

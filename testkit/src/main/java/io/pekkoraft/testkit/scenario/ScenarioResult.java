package io.pekkoraft.testkit.scenario;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run of a scenario.
 *
 * @param text the scenario's lines, each followed by its actual trace
 * @param failure the failure that ended the run, or null if all steps passed
 */
@InternalApi
public record ScenarioResult(String text, @Nullable AssertionError failure) {}

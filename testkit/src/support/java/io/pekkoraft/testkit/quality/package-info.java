/**
 * Collects the measurements of tests for {@code bin/quality-report}. Start with {@link
 * io.pekkoraft.testkit.quality.QualityFigures}.
 */
@NullMarked
package io.pekkoraft.testkit.quality;

import org.jspecify.annotations.NullMarked;

/**
 * The figures that tests show, on their way to {@code bin/quality-report}. Start with {@link
 * io.pekkoraft.testkit.quality.QualityFigures}.
 */
@NullMarked
package io.pekkoraft.testkit.quality;

import org.jspecify.annotations.NullMarked;

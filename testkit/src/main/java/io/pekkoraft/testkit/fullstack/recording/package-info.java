/**
 * Records a simulated run of whole actor systems. It produces the trace for failure reports, and
 * the steps that the HTML diagram of the run shows.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.recording;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/** Records a run of whole actor systems: the trace for reports, and the steps of a picture. */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.recording;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

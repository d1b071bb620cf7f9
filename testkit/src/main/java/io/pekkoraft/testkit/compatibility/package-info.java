/**
 * Checks a build against a recording of earlier builds, for {@code Compatibility}. Begin with
 * {@link io.pekkoraft.testkit.compatibility.BuildVerdict}. The earlier code is not at hand, so the
 * recorded results show what it does, and the recorded shapes show what it can read.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.compatibility;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

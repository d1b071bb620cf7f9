/**
 * The model of a disk that loses power. The tests of the module {@code persistence} compile this
 * package too, so it may use nothing else of the test kit.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.disk;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

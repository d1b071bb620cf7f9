/**
 * The model of a disk that loses power. This package must not depend on the rest of the test kit,
 * because it is also compiled into the tests of the module {@code persistence}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.disk;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

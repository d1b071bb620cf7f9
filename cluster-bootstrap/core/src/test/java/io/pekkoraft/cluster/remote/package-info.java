/** Tests of the encoding and versioning of administration messages. */
@NullMarked
package io.pekkoraft.cluster.remote;

import org.jspecify.annotations.NullMarked;

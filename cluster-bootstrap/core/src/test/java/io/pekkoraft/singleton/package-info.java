/**
 * Tests of singletons. Start reading at {@link io.pekkoraft.singleton.RaftClusterSingletonTest}.
 */
@NullMarked
package io.pekkoraft.singleton;

import org.jspecify.annotations.NullMarked;

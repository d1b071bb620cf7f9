/**
 * An application before and after its migration to the Raft singleton: {@link
 * io.pekkoraft.singleton.example.WithClusterSingleton} and {@link
 * io.pekkoraft.singleton.example.WithRaftSingleton}.
 */
@NullMarked
package io.pekkoraft.singleton.example;

import org.jspecify.annotations.NullMarked;

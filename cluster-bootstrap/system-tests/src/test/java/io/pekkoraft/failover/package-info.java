/**
 * Code shared by {@code compare.CompareFailover} and {@code torture.TortureSingleton}. These two
 * programs check the speed and safety of singleton failover with real processes. {@code
 * docs/performance.md} explains how to run them. {@link SingletonNode} is one process, and {@link
 * SingletonNodes} controls three of them.
 */
@NullMarked
package io.pekkoraft.failover;

import org.jspecify.annotations.NullMarked;

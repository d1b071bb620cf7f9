/** The manual's examples of an application with a member, compiled and run. */
@NullMarked
package io.pekkoraft.cluster.example;

import org.jspecify.annotations.NullMarked;

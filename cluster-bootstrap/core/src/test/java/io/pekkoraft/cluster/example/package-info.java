/** Compiles and runs the manual's examples of applications that run a member. */
@NullMarked
package io.pekkoraft.cluster.example;

import org.jspecify.annotations.NullMarked;

/** The examples of docs/actors-and-streams.md, compiled and run. */
@NullMarked
package io.pekkoraft.actors.example;

import org.jspecify.annotations.NullMarked;

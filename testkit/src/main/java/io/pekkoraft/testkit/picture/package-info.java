/**
 * Draws diagrams of runs. A {@link io.pekkoraft.testkit.picture.Recording} keeps what happened as
 * lanes, steps, arrows and bands, and {@link io.pekkoraft.testkit.picture.Page} writes it as one
 * HTML file. The package does not depend on the simulation, so it can draw any system that has
 * participants and messages.
 */
@NullMarked
package io.pekkoraft.testkit.picture;

import org.jspecify.annotations.NullMarked;

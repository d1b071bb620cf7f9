/**
 * Tests how soon a group of real processes resumes service after a network partition heals. Start
 * with {@link io.pekkoraft.outage.NetworkCutsIT}.
 */
@NullMarked
package io.pekkoraft.outage;

import org.jspecify.annotations.NullMarked;

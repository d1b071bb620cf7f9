/**
 * How soon a group of real processes serves again once a broken network is whole. Start with {@link
 * io.pekkoraft.outage.NetworkCutsIT}.
 */
@NullMarked
package io.pekkoraft.outage;

import org.jspecify.annotations.NullMarked;

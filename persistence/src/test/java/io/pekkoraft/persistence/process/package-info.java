/**
 * Tests the plug-ins with killed processes, power losses and full disks. {@link
 * io.pekkoraft.persistence.process.LoadProcess} generates the load, and {@link
 * io.pekkoraft.persistence.process.ObservedProcess} controls and checks it.
 */
@NullMarked
package io.pekkoraft.persistence.process;

import org.jspecify.annotations.NullMarked;

package io.pekkoraft.machine;

import org.apache.pekko.annotation.InternalApi;

/**
 * Marks a state machine of the library that needs no protective copies. It changes no array that it
 * is given, and keeps no array that it returns.
 */
@InternalApi
public interface LeavesArraysAlone {}

package io.pekkoraft.testkit.fullstack.process;

import org.jspecify.annotations.Nullable;

/** A message as it travels. */
@SuppressWarnings("ArrayRecordComponent")
public // carried, never compared
record Parcel(
    String recipient, @Nullable String sender, int serializerId, String manifest, byte[] bytes) {}

package io.pekkoraft.testkit.fullstack.process;

import org.jspecify.annotations.Nullable;

/** A serialized message with its recipient and sender. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Parcel(
    String recipient, @Nullable String sender, int serializerId, String manifest, byte[] bytes) {}

package io.pekkoraft.singleton.example;

/** Marks the messages that Jackson serializes. */
// docs: begin marker
public interface CborSerializable {}
// docs: end

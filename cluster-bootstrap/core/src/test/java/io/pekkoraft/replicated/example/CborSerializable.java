package io.pekkoraft.replicated.example;

/** Marks the classes that Jackson serializes. */
// docs: begin marker
public interface CborSerializable {}
// docs: end

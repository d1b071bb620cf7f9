package io.pekkoraft.actors.example;

/** The application binds this interface to Jackson. */
interface CborSerializable {}

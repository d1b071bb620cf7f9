package carts;

/** Marks the messages, events and states that {@code application.conf} binds to Jackson. */
public interface CborSerializable {}

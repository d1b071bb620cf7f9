package io.pekkoraft.layout;

/** A Pekko serializer that can reference the long arrays of a value instead of copying them. */
public interface PiecesSerializer {

  /** Returns the same bytes as {@code toBinary}, and throws the same exceptions. */
  Pieces toPieces(Object value);
}

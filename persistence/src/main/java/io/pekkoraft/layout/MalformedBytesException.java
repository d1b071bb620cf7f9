package io.pekkoraft.layout;

/**
 * Thrown for input that is corrupt, truncated or in an unknown format. Decoders throw no other
 * exception.
 */
public class MalformedBytesException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public MalformedBytesException(String message) {
    super(message);
  }

  public MalformedBytesException(String message, Throwable cause) {
    super(message, cause);
  }
}

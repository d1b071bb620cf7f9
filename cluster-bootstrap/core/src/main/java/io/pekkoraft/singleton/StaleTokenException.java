package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.sql.SQLNonTransientException;

/**
 * Thrown when the database refuses an instance's fencing token, because it has seen the greater
 * token of a later instance. The transaction, if there was one, has been rolled back. See {@link
 * Fenced}.
 */
@StableApi
public final class StaleTokenException extends SQLNonTransientException {
  private static final long serialVersionUID = 1;

  StaleTokenException(String name, long token, long stored) {
    super(
        ("The database refuses the token %d for '%s', because an instance with the token %d has"
                + " begun. This instance has to stop. If these are different actors, give each its"
                + " own name in Fenced.")
            .formatted(token, name, stored));
  }
}

package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;

/** A simulated storage that can also inject errors into a store which works in memory. */
@InternalApi
public interface FallibleStorage extends Storage {
  /** Stands for a disk access that a real store would make now. */
  void access() throws IOException;
}

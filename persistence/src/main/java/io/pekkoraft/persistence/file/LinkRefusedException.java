package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/** Thrown if a store finds a symbolic link in place of one of its directories or files. */
@InternalApi
public final class LinkRefusedException extends IOException {
  private static final long serialVersionUID = 1L;

  private LinkRefusedException(Path link, Path target) {
    super(
        "["
            + link
            + "] is a symbolic link to ["
            + target
            + "]; replace it with the real file or directory, because a link could redirect the"
            + " store to other data");
  }

  /** Throws this exception if the path is a symbolic link. */
  static void throwIfLink(Path path) throws IOException {
    if (Files.isSymbolicLink(path)) {
      throw new LinkRefusedException(path, Files.readSymbolicLink(path));
    }
  }
}

package io.pekkoraft.largestate;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.pekkoraft.api.DurableState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * {@link Blocks} that survive a restart. A second file stores the committed length and log
 * position.
 */
final class DurableBlocks extends Blocks implements DurableState {
  private final Path committed;

  DurableBlocks(Path path) throws IOException {
    super(path);
    this.committed = Path.of(path + ".committed");
  }

  @Override
  public void commit(byte[] place) throws IOException {
    file().force(false);
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + place.length);
    bytes.putLong(file().position()).put(place);
    Path next = Path.of(committed + ".next");
    Files.write(next, bytes.array(), CREATE, TRUNCATE_EXISTING, DSYNC);
    Files.move(next, committed, ATOMIC_MOVE);
  }

  @Override
  public byte @Nullable [] rollback() throws IOException {
    if (!Files.exists(committed)) {
      file().position(0);
      return null;
    }
    byte[] bytes = Files.readAllBytes(committed);
    file().position(ByteBuffer.wrap(bytes).getLong());
    return Arrays.copyOfRange(bytes, Long.BYTES, bytes.length);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    Files.deleteIfExists(committed);
    super.restore(in);
  }
}

package io.pekkoraft.persistence.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests reading snapshot files in parts for a transfer. */
class SnapshotPartReaderTest {
  private static final int PART = 96 * 1024;
  private final byte[] content = new byte[3_000_000];
  private long bytesRead;

  /** Wraps a storage or file in a proxy that counts the bytes read. */
  private <T> T counted(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              try {
                Object result = method.invoke(real, arguments);
                if (method.getName().equals("read")) {
                  bytesRead += (int) result;
                }
                return result instanceof StorageFile file
                    ? counted(StorageFile.class, file)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  private SnapshotFile write(SnapshotFiles files) throws IOException {
    try (SnapshotWriter writer = files.create(7)) {
      writer.stream().write(content);
      return writer.commit();
    }
  }

  @Test
  void a_sequential_transfer_reads_each_byte_once() throws IOException {
    new Random(1).nextBytes(content);
    SnapshotFiles files = SnapshotFiles.open(counted(Storage.class, new MemoryStorage()));
    SnapshotFile file = write(files);
    SnapshotPartReader reader = files.partReader();
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    for (byte[] part = reader.read(file.name(), 0, PART);
        part.length > 0;
        part = reader.read(file.name(), sent.size(), PART)) {
      sent.write(part);
    }
    assertThat(sent.toByteArray()).isEqualTo(content);
    assertThat(bytesRead).isBetween((long) content.length, content.length + 1_000L);
    assertThat(reader.read(file.name(), 1, 10)).hasSize(10).startsWith(content[1], content[2]);
  }

  @Test
  void a_damaged_chunk_does_not_corrupt_the_cached_chunk() throws IOException {
    new Random(1).nextBytes(content);
    Storage storage = new MemoryStorage();
    SnapshotFiles files = SnapshotFiles.open(storage);
    String name = write(files).name();
    try (StorageFile file = storage.open(name)) {
      file.write(SnapshotTrailer.CHUNK, new byte[8], 0, 8);
    }
    SnapshotPartReader reader = files.partReader();
    byte[] first = reader.read(name, 0, PART);
    assertThatThrownBy(() -> reader.read(name, SnapshotTrailer.CHUNK, PART))
        .isInstanceOf(SnapshotDamagedException.class);
    assertThat(reader.read(name, 0, PART)).isEqualTo(first);
  }
}

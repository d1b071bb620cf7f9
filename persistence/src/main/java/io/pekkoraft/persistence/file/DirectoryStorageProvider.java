package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/** The default {@link StorageProvider}, which opens directories of the local file system. */
@InternalApi
public final class DirectoryStorageProvider implements StorageProvider {
  @Override
  public Storage open(Path directory) throws IOException {
    return DirectoryStorage.open(directory);
  }

  @Override
  public boolean isCopy(Path directory) throws IOException {
    return InodeMark.isCopy(directory);
  }

  @Override
  public void markOriginal(Path directory) throws IOException {
    InodeMark.renew(directory);
  }
}

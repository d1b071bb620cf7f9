package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** Opens directories on the disk of the simulated machine that runs the calling code. */
@InternalApi
public final class SimulatedStorageProvider implements StorageProvider {
  @Override
  public Storage open(Path directory) throws IOException {
    MachineBoot boot = MachineBoot.current();
    return boot.machine().disk().open(directory.toString(), boot);
  }

  @Override
  public void rename(Path directory, String name) {
    Disk disk = MachineBoot.current().machine().disk();
    disk.rename(directory.toString(), directory.resolveSibling(name).toString());
  }

  @Override
  public boolean isCopy(Path directory) {
    return MachineBoot.current().machine().disk().hasCopiedFiles();
  }

  @Override
  public void markOriginal(Path directory) {
    MachineBoot boot = MachineBoot.current();
    boot.machine().disk().markOriginal(boot);
  }

  @Override
  public List<String> directories(Path directory) {
    return MachineBoot.current().machine().disk().directories(directory.toString());
  }
}

package io.pekkoraft.termination;

import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;

/** Real files, with a callback that lets a test stop a thread at each of its calls. */
public final class WatchedStorage implements StorageProvider {
  static final ThreadLocal<Runnable> BEFORE_CALL = ThreadLocal.withInitial(() -> () -> {});

  private final StorageProvider real = new DirectoryStorageProvider();

  @Override
  public Storage open(Path directory) throws IOException {
    BEFORE_CALL.get().run();
    Storage files = real.open(directory);
    return (Storage)
        Proxy.newProxyInstance(
            Storage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (proxy, method, arguments) -> {
              BEFORE_CALL.get().run();
              try {
                return method.invoke(files, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              }
            });
  }

  @Override
  public List<String> directories(Path directory) throws IOException {
    return real.directories(directory);
  }
}

package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;

/** Real disk storage whose flushes can be delayed. It reports each delayed flush. */
public final class SlowDisk implements StorageProvider {
  static final String SETTINGS =
      "pekko-raft.persistence.journal.storage-provider = \"%s\"\n"
          .formatted(SlowDisk.class.getName());

  private static volatile Duration delay = Duration.ZERO;

  /** Called by reflection when the Raft log opens. */
  public SlowDisk() {}

  /** Sets the delay of every flush in this process. */
  static void delayFlushes(Duration time) {
    delay = time;
  }

  @Override
  public Storage open(Path directory) throws IOException {
    return slowed(Storage.class, new DirectoryStorageProvider().open(directory));
  }

  private static <T> T slowed(Class<T> type, T real) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("flush") && !delay.isZero()) {
            Report.say("delayed");
            Waiting.letPass(delay);
          }
          try {
            Object result = method.invoke(real, arguments);
            return result instanceof StorageFile file ? slowed(StorageFile.class, file) : result;
          } catch (InvocationTargetException failed) {
            throw failed.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}

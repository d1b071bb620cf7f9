package io.pekkoraft.transport;

import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the addresses at which this process and its peers listen for direct TCP connections, in
 * the PLACES file of a data directory.
 *
 * <pre>
 * pekko-raft places, format 1
 * here = 10.0.0.1 40001 5f3c...
 * pekko://shop@10.0.0.2:2551 = 10.0.0.2 40002 91ab...
 * </pre>
 *
 * <p>The file lets a restarted process connect to its peers without first asking for their
 * addresses over Artery. It is only a cache: if a connection fails, the process asks that peer for
 * its address again.
 */
final class ListenAddressFile {
  private static final Logger LOG = LoggerFactory.getLogger(ListenAddressFile.class);
  private static final String NAME = "PLACES";
  private static final KeyValueText LAYOUT = new KeyValueText("places");
  private static final String HERE = "here";

  /** The maximum number of entries. The oldest are evicted, because clients come and go. */
  private static final int KEPT = 1000;

  private final @Nullable Storage directory;
  private final Executor blocking;
  private final Map<String, ListenAddress> addresses = new LinkedHashMap<>();
  private boolean isToBeWritten;

  /** Held while the file is written. */
  private final Object writing = new Object();

  private boolean isClosed;

  /**
   * Reads the file. Blocks.
   *
   * @param directory null to keep the addresses only in memory
   * @param blocking the executor that writes the file
   */
  ListenAddressFile(@Nullable Storage directory, Executor blocking) {
    this.directory = directory;
    this.blocking = blocking;
    if (directory != null) {
      addresses.putAll(read(directory));
    }
  }

  /** Returns the last listen address of this process, or null. */
  synchronized @Nullable ListenAddress here() {
    return addresses.get(HERE);
  }

  void keepHere(ListenAddress address) {
    keep(HERE, address);
  }

  /** Returns the listen addresses of other processes, by Artery address. */
  synchronized Map<String, ListenAddress> others() {
    Map<String, ListenAddress> others = new LinkedHashMap<>(addresses);
    others.remove(HERE);
    return others;
  }

  /** Records an address. The file is written in the background. */
  synchronized void keep(String process, ListenAddress address) {
    ListenAddress before = addresses.remove(process);
    addresses.put(process, address);
    if (addresses.size() > KEPT) {
      addresses.keySet().stream()
          .filter(other -> !other.equals(HERE))
          .findFirst()
          .ifPresent(addresses::remove);
    }
    if (!address.equals(before) && directory != null && !isToBeWritten) {
      isToBeWritten = true;
      blocking.execute(() -> write(directory));
    }
  }

  private synchronized List<Line> lines() {
    isToBeWritten = false;
    List<Line> lines = new ArrayList<>();
    addresses.forEach((process, address) -> lines.add(new Line(process, format(address))));
    return lines;
  }

  /** Waits for a running write and prevents further ones, so that the directory can be released. */
  void close() {
    synchronized (writing) {
      isClosed = true;
    }
  }

  private void write(Storage into) {
    synchronized (writing) {
      if (isClosed) {
        return;
      }
      try {
        LAYOUT.write(into, NAME, lines());
      } catch (IOException failed) {
        LOG.warn("cannot store the listen addresses of other processes: {}", failed.toString());
      }
    }
  }

  private static Map<String, ListenAddress> read(Storage directory) {
    Map<String, ListenAddress> read = new LinkedHashMap<>();
    try {
      LAYOUT.read(directory, NAME).forEach(line -> read.put(line.key(), parse(line.value())));
      return read;
    } catch (IOException | IllegalArgumentException damaged) {
      LOG.warn(
          "{} in {} is unreadable, so listen addresses are requested over Artery: {}",
          NAME,
          directory.describe(),
          damaged.toString());
      return Map.of();
    }
  }

  private static String format(ListenAddress address) {
    return address.host()
        + " "
        + address.port()
        + " "
        + HexFormat.of().formatHex(address.secret().bytes());
  }

  private static ListenAddress parse(String value) {
    String[] fields = value.split(" ", -1);
    if (fields.length != 3) {
      throw new IllegalArgumentException("a line is not 'address = host port secret'");
    }
    return new ListenAddress(
        fields[0], Integer.parseInt(fields[1]), new Secret(HexFormat.of().parseHex(fields[2])));
  }
}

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
 * Where this process and others listen, kept in the PLACES file of a data directory.
 *
 * <pre>
 * pekko-raft places, format 1
 * here = 10.0.0.1 40001 5f3c...
 * pekko://shop@10.0.0.2:2551 = 10.0.0.2 40002 91ab...
 * </pre>
 *
 * <p>With it a process that starts again needs no Artery to speak to the others. It is only a hint:
 * a process that is not reached is asked.
 */
final class ListenAddressFile {
  private static final Logger LOG = LoggerFactory.getLogger(ListenAddressFile.class);
  private static final String NAME = "PLACES";
  private static final KeyValueText LAYOUT = new KeyValueText("places");
  private static final String HERE = "here";

  /** Clients come and go: the oldest entry is forgotten first. */
  private static final int KEPT = 1000;

  private final @Nullable Storage directory;
  private final Executor blocking;
  private final Map<String, ListenAddress> places = new LinkedHashMap<>();
  private boolean isToBeWritten;

  /** Held while the file is written. */
  private final Object writing = new Object();

  private boolean isClosed;

  /**
   * Reads what was kept. Blocks.
   *
   * @param directory null if nothing is kept
   * @param blocking where it is written
   */
  ListenAddressFile(@Nullable Storage directory, Executor blocking) {
    this.directory = directory;
    this.blocking = blocking;
    if (directory != null) {
      places.putAll(read(directory));
    }
  }

  /** Where this process listened last. */
  synchronized @Nullable ListenAddress here() {
    return places.get(HERE);
  }

  void keepHere(ListenAddress place) {
    keep(HERE, place);
  }

  /** By the Artery addresses of the others. */
  synchronized Map<String, ListenAddress> others() {
    Map<String, ListenAddress> others = new LinkedHashMap<>(places);
    others.remove(HERE);
    return others;
  }

  /** Returns at once. */
  synchronized void keep(String process, ListenAddress place) {
    ListenAddress before = places.remove(process);
    places.put(process, place);
    if (places.size() > KEPT) {
      places.keySet().stream()
          .filter(other -> !other.equals(HERE))
          .findFirst()
          .ifPresent(places::remove);
    }
    if (!place.equals(before) && directory != null && !isToBeWritten) {
      isToBeWritten = true;
      blocking.execute(() -> write(directory));
    }
  }

  private synchronized List<Line> lines() {
    isToBeWritten = false;
    List<Line> lines = new ArrayList<>();
    places.forEach((process, place) -> lines.add(new Line(process, format(place))));
    return lines;
  }

  /** Nothing is written any more when this returns: the directory is somebody else's then. */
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
        LOG.warn("where the other processes listen cannot be remembered: {}", failed.toString());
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
          "{} in {} is not used, the other processes are asked over Artery where they listen: {}",
          NAME,
          directory.describe(),
          damaged.toString());
      return Map.of();
    }
  }

  private static String format(ListenAddress place) {
    return place.host()
        + " "
        + place.port()
        + " "
        + HexFormat.of().formatHex(place.secret().bytes());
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

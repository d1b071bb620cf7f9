package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the quantity of each article in an H2 MVStore. A command such as {@code bolt 12} adds to
 * the quantity, or subtracts if the number is negative. A query names an article, and returns its
 * quantity.
 */
final class Stock implements StateMachine, DurableState, AutoCloseable {
  private static final String PLACE = "place";
  private static final int BATCH_SIZE = 10_000;

  private final MVStore store;
  private final MVMap<String, Long> articles;
  private final MVMap<String, byte[]> places;

  /**
   * Opens the store with H2's time-based and size-based automatic commits disabled. Applied
   * commands must reach the disk only through {@link #commit}.
   */
  Stock(Path file) {
    store =
        new MVStore.Builder()
            .fileName(file.toString())
            .autoCommitDisabled()
            .autoCommitBufferSize(0)
            .open();
    articles = store.openMap("articles");
    places = store.openMap("places");
    store.commit(); // otherwise a rollback would also remove the maps
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    String[] words = new String(command, UTF_8).split(" ", 2);
    long number = articles.getOrDefault(words[0], 0L) + Long.parseLong(words[1]);
    articles.put(words[0], number);
    return Long.toString(number).getBytes(UTF_8);
  }

  @Override
  public byte[] query(byte[] article) {
    return Long.toString(articles.getOrDefault(new String(article, UTF_8), 0L)).getBytes(UTF_8);
  }

  @Override
  public void commit(byte[] place) {
    places.put(PLACE, place);
    store.commit();
    store.sync();
  }

  @Override
  public byte @Nullable [] rollback() {
    store.rollback();
    byte[] place = places.get(PLACE);
    if (place == null) {
      articles.clear(); // left over from an interrupted restore
    }
    return place;
  }

  /**
   * Captures the version of the store that was just committed. That version can then be written to
   * a snapshot while more commands are applied.
   */
  @Override
  public CapturedState capture() {
    MVStore.TxCounter usage = store.registerVersionUsage();
    MVMap<String, Long> then = articles.openVersion(store.getCurrentVersion() - 1);
    return new CapturedState() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        write(then, out);
      }

      @Override
      public void close() {
        store.deregisterVersionUsage(usage);
      }
    };
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    write(articles, out);
  }

  private static void write(Map<String, Long> articles, OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeInt(articles.size());
    for (Map.Entry<String, Long> article : articles.entrySet()) {
      data.writeUTF(article.getKey());
      data.writeLong(article.getValue());
    }
  }

  /**
   * Writes the snapshot to the store in batches, because it may be large. If the process crashes
   * before the next call of {@link #commit}, {@link #rollback} removes those batches.
   */
  @Override
  public void restore(InputStream in) throws IOException {
    places.clear();
    articles.clear();
    store.commit();
    DataInputStream data = new DataInputStream(in);
    for (int left = data.readInt(); left > 0; left--) {
      articles.put(data.readUTF(), data.readLong());
      if (left % BATCH_SIZE == 0) {
        store.commit();
      }
    }
  }

  /** Discards uncommitted changes. Their commands are applied again after a restart. */
  @Override
  public void close() {
    store.closeImmediately();
  }
}

package io.pekkoraft.persistence.tool;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.List;

/**
 * A read-only view of a damaged write-ahead log that was set aside, which means that {@code suffix}
 * was appended to the names of its files. The view shows the files under their original names.
 */
record SetAsideLog(Storage journal, String suffix) implements Storage {
  private static final String SET_ASIDE = ".set-aside-";

  static List<SetAsideLog> allIn(Storage journal) throws IOException {
    return journal.list().stream()
        .filter(name -> name.contains(SET_ASIDE))
        .map(name -> new SetAsideLog(journal, name.substring(name.lastIndexOf(SET_ASIDE))))
        .distinct()
        .toList();
  }

  @Override
  public List<String> list() throws IOException {
    return journal.list().stream()
        .filter(name -> name.endsWith(suffix))
        .map(name -> name.substring(0, name.length() - suffix.length()))
        .sorted()
        .toList();
  }

  @Override
  public StorageFile openForReading(String name) throws IOException {
    return journal.openForReading(name + suffix);
  }

  @Override
  public String describe() {
    return journal.describe() + "/*" + suffix;
  }

  @Override
  public StorageFile create(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public StorageFile open(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void rename(String from, String to) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void delete(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void syncDirectory() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {}
}

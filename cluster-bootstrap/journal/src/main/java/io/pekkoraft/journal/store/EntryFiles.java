package io.pekkoraft.journal.store;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The files of a {@link MemoryStore} snapshot. Entries are grouped into files by the first byte of
 * their key.
 */
record EntryFiles(List<StateFile> files) implements CapturedFiles {

  private static final String PREFIX = "entries-";

  static EntryFiles of(Map<byte[], byte[]> sorted) {
    Map<String, List<byte[]>> fields = new TreeMap<>();
    sorted.forEach((key, value) -> {
      String name = PREFIX + HexFormat.of().formatHex(key, 0, Math.min(1, key.length));
      fields.computeIfAbsent(name, any -> new ArrayList<>()).addAll(List.of(key, value));
    });
    List<StateFile> files = new ArrayList<>();
    fields.forEach(
        (name, content) -> files.add(StateFile.of(name, ChecksummedFile.encode(content))));
    return new EntryFiles(files);
  }

  static OrderedStore.Entries read(List<StateFile> files) throws IOException {
    List<byte[]> fields = new ArrayList<>();
    for (StateFile file : files) {
      if (!file.name().startsWith(PREFIX)) {
        throw new IOException(
            "This kind of store cannot read the file %s of the journal's snapshot. Configure the kind of store that wrote the snapshot."
                .formatted(file.name()));
      }
      try (InputStream in = file.open()) {
        fields.addAll(ChecksummedFile.decode(in.readAllBytes(), "a snapshot", file.name()));
      }
    }
    Iterator<byte[]> next = fields.iterator();
    return () -> next.hasNext() ? Map.entry(next.next(), next.next()) : null;
  }
}

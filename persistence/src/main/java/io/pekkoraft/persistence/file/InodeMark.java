package io.pekkoraft.persistence.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Lets a directory notice that its files are copies. The mark is a few empty files in {@code
 * origin/INODES.N}, and that name lists their inode numbers. A change of owner or permissions, a
 * rename and a remount keep those numbers, and no tool that copies files can choose them. Change
 * times would not survive {@code chown}, and not every file system has birth times.
 *
 * <p>A copy can still get the same numbers, because a file system reuses those of deleted files. So
 * the file with the middle number is in another subdirectory than the first and the last. A tool
 * fills one directory after the other, and does not repeat that order.
 *
 * <p>A copy over the original keeps the inodes of the files that both have. So {@code N} grows with
 * each {@link #renew}, and an earlier copy has a path that the original no longer has. A renewal is
 * one atomic rename, so no crash makes the original look like a copy.
 *
 * <p>A copy that is younger than the last renewal has the same mark, and a tool such as rsync
 * replaces only the files that have changed. So the mark also has an empty file {@code NAME-INODE}
 * for each segment of the write-ahead log, from before the segment is used.
 *
 * <p>An image of the whole file system keeps all inodes, and cannot be noticed. All methods block.
 */
@InternalApi
public final class InodeMark {
  /** The name of the mark in the marked directory. */
  public static final String NAME = "origin";

  private static final String UNFINISHED = NAME + ".new";
  private static final String OUTER = "outer";
  private static final String INNER = "inner";

  /** The files, in the order of their inode numbers. */
  private static final List<String> FILES =
      List.of(OUTER + "/first", INNER + "/middle", OUTER + "/last");

  private static final Pattern SEGMENT = Pattern.compile("[0-9a-f]+\\.wal");
  private static final Pattern SEGMENT_MARK = Pattern.compile("(" + SEGMENT + ")-[0-9a-f]+");

  private InodeMark() {}

  /** Returns whether the directory has a mark that was made elsewhere, or has been put back. */
  public static boolean isCopy(Path directory) throws IOException {
    return hasInodes(directory)
        && Files.exists(directory.resolve(NAME), NOFOLLOW_LINKS)
        && (genuine(directory) == null || hasReplacedSegment(directory));
  }

  /** Declares the present files to be the originals, unlike all copies that were made so far. */
  static void renew(Path directory) throws IOException {
    if (!hasInodes(directory)) {
      return;
    }
    Path present = genuine(directory);
    if (present == null || hasReplacedSegment(directory)) {
      create(directory);
    } else {
      String name = String.valueOf(present.getFileName());
      int count = name.indexOf('.') + 1;
      long next = Long.parseLong(name.substring(count)) + 1;
      Files.move(present, present.resolveSibling(name.substring(0, count) + next), ATOMIC_MOVE);
      DirectoryStorage.sync(directory.resolve(NAME));
    }
  }

  /**
   * Adds a file to the mark before it is renamed, if it becomes a segment in a marked directory. A
   * file that it replaces stays in the mark, so that a crash raises no alarm.
   */
  static void beforeRename(Path file, Path renamed) throws IOException {
    Path journal = renamed.getParent();
    String name = String.valueOf(renamed.getFileName());
    if (journal == null
        || !journal.endsWith(StoreDirectories.JOURNAL)
        || !SEGMENT.matcher(name).matches()
        || !hasInodes(journal)) {
      return;
    }
    Path mark = journal.resolveSibling(NAME);
    if (!Files.isDirectory(mark, NOFOLLOW_LINKS)) {
      return;
    }
    for (Map.Entry<String, List<String>> segment : segments(mark).entrySet()) {
      if (Files.notExists(journal.resolve(segment.getKey()), NOFOLLOW_LINKS)) {
        for (String gone : segment.getValue()) {
          Files.deleteIfExists(mark.resolve(gone));
        }
      }
    }
    DirectoryStorage.createOwnerOnly(mark.resolve(segmentMark(name, file)));
    DirectoryStorage.sync(mark);
  }

  private static String segmentMark(String name, Path file) throws IOException {
    return name + "-" + Long.toHexString(inode(file));
  }

  /** Returns the mark's files for segments, by the segment's name. */
  private static Map<String, List<String>> segments(Path mark) throws IOException {
    return names(mark).stream()
        .map(SEGMENT_MARK::matcher)
        .filter(Matcher::matches)
        .collect(groupingBy(parts -> parts.group(1), mapping(Matcher::group, toList())));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> listed = Files.list(directory)) {
      return listed.map(path -> String.valueOf(path.getFileName())).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  private static boolean hasReplacedSegment(Path directory) throws IOException {
    Map<String, String> present = presentSegments(directory);
    return segments(directory.resolve(NAME)).entrySet().stream()
        .anyMatch(marked ->
            present.containsKey(marked.getKey())
                && !marked.getValue().contains(present.get(marked.getKey())));
  }

  /** Returns the names that the present segments would have in the mark, by their own names. */
  private static Map<String, String> presentSegments(Path directory) throws IOException {
    Path journal = directory.resolve(StoreDirectories.JOURNAL);
    Map<String, String> present = new TreeMap<>();
    for (String name : names(journal)) {
      try {
        if (SEGMENT.matcher(name).matches()) {
          present.put(name, segmentMark(name, journal.resolve(name)));
        }
      } catch (NoSuchFileException dropped) {
        // The log is in use, and has just dropped this segment.
      }
    }
    return present;
  }

  private static boolean hasInodes(Path directory) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /** Returns the mark's only subdirectory if its name has the right numbers, and otherwise null. */
  private static @Nullable Path genuine(Path directory) throws IOException {
    try (Stream<Path> listed = Files.list(directory.resolve(NAME))) {
      // File managers and servers add files of their own, such as .DS_Store.
      List<Path> all = listed.filter(InodeMark::hasCount).toList();
      return all.size() == 1
              && String.valueOf(all.get(0).getFileName()).startsWith(inodes(all.get(0)) + ".")
          ? all.get(0)
          : null;
    } catch (NoSuchFileException incomplete) {
      return null;
    }
  }

  private static boolean hasCount(Path path) {
    return String.valueOf(path.getFileName()).matches("[0-9a-f-]+\\.\\d{1,18}");
  }

  /** The number of a directory is included, because a copy may consist of hard links. */
  private static String inodes(Path mark) throws IOException {
    StringJoiner numbers = new StringJoiner("-");
    for (String name : Stream.concat(Stream.of(INNER), FILES.stream()).toList()) {
      numbers.add(Long.toHexString(inode(mark.resolve(name))));
    }
    return numbers.toString();
  }

  private static long inode(Path file) throws IOException {
    return (Long) Files.getAttribute(file, "unix:ino", NOFOLLOW_LINKS);
  }

  private static void create(Path directory) throws IOException {
    Path unfinished = directory.resolve(UNFINISHED);
    deleteTree(unfinished);
    Path mark = unfinished.resolve("mark");
    DirectoryStorage.createDirectory(mark.resolve(OUTER));
    DirectoryStorage.createDirectory(mark.resolve(INNER));
    List<Map.Entry<Long, Path>> created = new ArrayList<>();
    for (int i = 0; i < FILES.size(); i++) {
      Path file = mark.resolve(String.valueOf(i));
      DirectoryStorage.createOwnerOnly(file);
      created.add(Map.entry(inode(file), file));
    }
    created.sort(Map.Entry.comparingByKey());
    for (int i = 0; i < FILES.size(); i++) {
      Files.move(created.get(i).getValue(), mark.resolve(FILES.get(i)), ATOMIC_MOVE);
    }
    for (Path changed : List.of(mark.resolve(OUTER), mark.resolve(INNER), mark)) {
      DirectoryStorage.sync(changed);
    }
    Files.move(mark, unfinished.resolve(inodes(mark) + ".0"), ATOMIC_MOVE);
    for (String segment : presentSegments(directory).values()) {
      DirectoryStorage.createOwnerOnly(unfinished.resolve(segment));
    }
    DirectoryStorage.sync(unfinished);
    deleteTree(directory.resolve(NAME));
    Files.move(unfinished, directory.resolve(NAME), ATOMIC_MOVE);
    DirectoryStorage.sync(directory);
  }

  private static void deleteTree(Path tree) throws IOException {
    if (Files.exists(tree, NOFOLLOW_LINKS)) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}

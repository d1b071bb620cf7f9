package io.pekkoraft.journal.migration;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The persistence ids that an operator has listed for an import.
 *
 * <p>Blanks or quotes around an id in a file were usually added by the tool that wrote the file,
 * but they can also be part of the id, and a wrong guess would omit an entity. So each line is
 * looked up in the import's source in several spellings, with and without its blanks and quotes.
 * The first spelling that exists there is used, unless another line already uses it.
 */
public final class ListedIds {
  private static final Pattern MARGINS = Pattern.compile("^[\\h\\uFEFF]+|\\h+$");

  private final Iterable<String> entries;

  /**
   * The ids that were found for the lines of a file. Null if {@link #entries} holds exact ids
   * instead of lines.
   */
  private final @Nullable Set<String> found;

  private ListedIds(Iterable<String> entries, @Nullable Set<String> found) {
    this.entries = entries;
    this.found = found;
  }

  /**
   * Takes the ids exactly as they are given. They are not copied, so they need not fit into the
   * heap.
   */
  public static ListedIds of(Iterable<String> ids) {
    return new ListedIds(ids, null);
  }

  /**
   * @throws OperatorException if the file cannot be read as text
   */
  public static ListedIds read(Path file) {
    // Lines with fewer possible spellings go first. Otherwise an ambiguous line could take the
    // only id that another line can mean.
    List<String> lines =
        text(file)
            .lines()
            .filter(line -> !trimmed(line).isEmpty())
            .distinct()
            .sorted(Comparator.comparingInt(line -> spellingsOf(line).size()))
            .toList();
    return new ListedIds(lines, new TreeSet<>());
  }

  private static String text(Path file) {
    String text;
    try {
      byte[] bytes = Files.readAllBytes(file);
      boolean isUtf16 = bytes.length > 0 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
      text = (isUtf16 ? UTF_16 : UTF_8).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException otherEncoding) {
      throw notUnicode(file);
    } catch (IOException failed) {
      throw OperatorException.configuration("the list of ids cannot be read: " + failed);
    }
    if (text.indexOf('\0') >= 0) {
      throw notUnicode(file);
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  private static OperatorException notUnicode(Path file) {
    return OperatorException.configuration(
        file + " is not text in UTF-8. Save it in that encoding, with one id on each line.");
  }

  /** Returns the ids that a line may mean, the most likely first. */
  private static List<String> spellingsOf(String line) {
    String bare = trimmed(line);
    boolean isQuoted = bare.length() > 2 && bare.startsWith("\"") && bare.endsWith("\"");
    String unquoted = isQuoted ? bare.substring(1, bare.length() - 1).replace("\"\"", "\"") : bare;
    return Stream.of(unquoted, bare, line).distinct().toList();
  }

  private static String trimmed(String line) {
    return MARGINS.matcher(line).replaceAll("");
  }

  /**
   * Returns a view of the ids to import. The view is complete only after {@link #lookUp} has run.
   */
  Iterable<String> ids() {
    return found == null ? entries : found;
  }

  /**
   * Looks up all entries in the source, and returns those that are not found, as the operator wrote
   * them.
   */
  List<String> lookUp(Predicate<String> isInSource) {
    Set<String> taken = found;
    if (taken != null) {
      taken.clear();
    }
    List<String> missing = new ArrayList<>();
    for (String entry : entries) {
      boolean isFound =
          taken == null
              ? isInSource.test(entry)
              : spellingsOf(entry).stream().filter(isInSource).anyMatch(taken::add);
      if (!isFound) {
        missing.add(entry);
      }
    }
    return missing;
  }
}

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
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The persistence ids that an operator has listed for an import.
 *
 * <p>A line of a file mostly has blanks or quotes around its id because a tool has put them there,
 * but they can be a part of the id. So nothing is guessed: each spelling of a line is imported if
 * the source has it, and a line is missing only if the source has none.
 */
public final class ListedIds {
  private static final Pattern MARGINS = Pattern.compile("^[\\h\\uFEFF]+|\\h+$");

  private final Iterable<String> entries;
  private final Function<String, List<String>> spellingsOfEntry;
  private final Iterable<String> spellings;

  private ListedIds(
      Iterable<String> entries,
      Function<String, List<String>> spellingsOfEntry,
      Iterable<String> spellings) {
    this.entries = entries;
    this.spellingsOfEntry = spellingsOfEntry;
    this.spellings = spellings;
  }

  /** Takes the ids as they are. They need not fit into the heap. */
  public static ListedIds of(Iterable<String> ids) {
    return new ListedIds(ids, List::of, ids);
  }

  /**
   * @throws OperatorException if the file cannot be read as text
   */
  public static ListedIds read(Path file) {
    List<String> lines =
        text(file).lines().filter(line -> !trimmed(line).isEmpty()).distinct().toList();
    Set<String> spellings = new TreeSet<>();
    lines.forEach(line -> spellings.addAll(spellingsOf(line)));
    return new ListedIds(lines, ListedIds::spellingsOf, spellings);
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

  /** The likeliest comes first. */
  private static List<String> spellingsOf(String line) {
    String bare = trimmed(line);
    boolean isQuoted = bare.length() > 2 && bare.startsWith("\"") && bare.endsWith("\"");
    String unquoted = isQuoted ? bare.substring(1, bare.length() - 1).replace("\"\"", "\"") : bare;
    return Stream.of(unquoted, bare, line).distinct().toList();
  }

  private static String trimmed(String line) {
    return MARGINS.matcher(line).replaceAll("");
  }

  /** Returns the ids that are looked up in the source. */
  Iterable<String> spellings() {
    return spellings;
  }

  /** Returns the listed ids that the source has in no spelling. */
  List<String> missing(Predicate<String> isInSource) {
    List<String> missing = new ArrayList<>();
    for (String entry : entries) {
      List<String> ofEntry = spellingsOfEntry.apply(entry);
      if (ofEntry.stream().noneMatch(isInSource)) {
        missing.add(ofEntry.get(0));
      }
    }
    return missing;
  }
}

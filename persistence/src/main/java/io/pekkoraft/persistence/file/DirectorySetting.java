package io.pekkoraft.persistence.file;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;

/**
 * Reads a setting that names a directory. Quotation marks and variables that nothing has removed
 * are valid in a file's name, so the data would silently end up beside the intended volume. Such a
 * name is accepted only if a directory has it already.
 */
@InternalApi
public final class DirectorySetting {
  private record Slip(Pattern inName, String advice) {
    Slip(String inName, String advice) {
      this(Pattern.compile(inName), advice);
    }
  }

  private static final List<Slip> SLIPS =
      List.of(
          new Slip(
              "^[\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb]",
              "a word processor or a web page has changed its quotation marks; write \" instead"),
          new Slip(
              "^['\"`]",
              "the quotation marks would be part of the directory's name. In a configuration file,"
                  + " put the path in double quotes"),
          new Slip("^~", "only a shell expands ~ to a home directory; write the whole path"),
          new Slip(
              "\\$[{(\\w]|%\\w+%|\\{\\{",
              "it has a variable that nothing has replaced. In a configuration file, write ${NAME}"
                  + " outside the quotes, as in ${VOLUME}\"/raft\""),
          new Slip("^\\s|\\s$", "a name in it begins or ends with a blank; remove that"));

  private DirectorySetting() {}

  /**
   * Returns the absolute path.
   *
   * @throws IllegalArgumentException if the text is probably not the intended path. The message
   *     names the setting
   */
  public static Path parse(String setting, String text) {
    Path path;
    try {
      path = Path.of(text);
    } catch (InvalidPathException invalid) {
      throw wrong(
          setting,
          text,
          "it is not a valid path here: "
              + invalid.getReason()
              + ". If it has letters beyond ASCII, set LC_ALL to a locale that has them, such as"
              + " C.UTF-8");
    }
    for (Path part = path; part != null && !Files.exists(part); part = part.getParent()) {
      for (Slip slip : SLIPS) {
        if (slip.inName().matcher(String.valueOf(part.getFileName())).find()) {
          throw wrong(setting, text, slip.advice());
        }
      }
    }
    return path.toAbsolutePath();
  }

  private static IllegalArgumentException wrong(String setting, String text, String why) {
    return new IllegalArgumentException(setting + " is '" + text + "': " + why);
  }
}

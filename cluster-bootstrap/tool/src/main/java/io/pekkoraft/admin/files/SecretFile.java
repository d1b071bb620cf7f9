package io.pekkoraft.admin.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * The text of a token or PEM file. Errors name the file and never quote its content.
 *
 * @param text the file's content, without byte order marks
 */
public record SecretFile(Path path, String text) {
  private static final int MAX_BYTES = 4 << 20;

  /**
   * Matches a lower-case path, or a name with a common extension. A secret is unlikely to match.
   */
  private static final Pattern LIKE_A_PATH =
      Pattern.compile(
          "(\\.{1,2}|~|/[a-z0-9._-]+)/[a-z0-9._/-]+|[\\w"
              + " ./\\\\:~-]+\\.(pem|crt|cer|key|txt|token)");

  /**
   * @throws IllegalArgumentException if the file cannot be read, or is not saved as UTF-8
   */
  static SecretFile read(Path path) {
    if (mayBeSecret(path)) {
      throw new IllegalArgumentException(
          ("there is no file '%.2s...'. The name is truncated here because it looks like a secret:"
                  + " save the secret in a file, and give that file's path")
              .formatted(path));
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(path)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (NoSuchFileException missing) {
      throw unusable(path, "does not exist");
    } catch (AccessDeniedException denied) {
      throw unusable(path, "cannot be read by this user");
    } catch (IOException failed) {
      throw unusable(path, "cannot be read: " + failed.getMessage());
    }
    if (bytes.length > MAX_BYTES) {
      throw unusable(path, "has more than " + MAX_BYTES + " bytes, too many for a token or keys");
    }
    if (isUtf16(bytes)) {
      throw unusable(path, "is saved as UTF-16; save it as UTF-8");
    }
    // A file made by concatenating other files can also have byte order marks in the middle.
    return new SecretFile(path, new String(bytes, UTF_8).replace("\ufeff", ""));
  }

  /**
   * Returns whether the path may be a secret that was given in place of a file name. Any text can
   * be a token, so the method returns true unless the text looks like a path.
   */
  private static boolean mayBeSecret(Path path) {
    Path parent = path.getParent();
    boolean isInDirectory = parent != null && parent.getNameCount() > 0 && Files.exists(parent);
    return !isInDirectory
        && !Files.exists(path, LinkOption.NOFOLLOW_LINKS)
        && !LIKE_A_PATH.matcher(path.toString()).matches();
  }

  private static boolean isUtf16(byte[] bytes) {
    if (bytes.length < 2) {
      return false;
    }
    int mark = (bytes[0] & 0xFF) << Byte.SIZE | (bytes[1] & 0xFF);
    return mark == 0xFEFF || mark == 0xFFFE || bytes[0] == 0 || bytes[1] == 0;
  }

  /**
   * @param fault continues the sentence "the file NAME ..."
   */
  IllegalArgumentException unusable(String fault) {
    return unusable(path, fault);
  }

  private static IllegalArgumentException unusable(Path path, String fault) {
    return new IllegalArgumentException("the file " + path + " " + fault);
  }

  @Override
  public String toString() {
    return path.toString();
  }
}

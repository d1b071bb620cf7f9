package io.pekkoraft.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The secret of a group, or the old and the new one while it is replaced. It is no setting, so that
 * no dump of the configuration has it. No message quotes it, or the name of its file, which may be
 * the secret in the wrong variable.
 */
public final class GroupSecret {
  public static final String VARIABLE = "PEKKO_RAFT_SECRET";
  public static final String FILE_VARIABLE = "PEKKO_RAFT_SECRET_FILE";
  private static final String FILE = "pekko-raft.secret.file";

  /** Only hex digits, so that no placeholder, phrase or name of a file passes for a secret. */
  private static final Pattern DIGITS = Pattern.compile("\\p{XDigit}{32,}");

  /** A random secret has fewer different digits in one of 10^12 cases, but a filler has. */
  private static final int MIN_DIFFERENT_DIGITS = 6;

  /** Editors add byte order marks, and Docker leaves the quotes of an environment file in place. */
  private static final Pattern SEPARATORS = Pattern.compile("[\\s,\"'\\x{FEFF}]+");

  /** More secrets than this are some other file, such as a key in PEM format. */
  private static final int MAX_SECRETS = 4;

  private static final int MAX_FILE_BYTES = 4096;
  private static final String HMAC = "HmacSHA256";
  private static final byte[] LABEL = "pekko-raft certificate 1\0".getBytes(US_ASCII);

  private final List<String> secrets;

  private GroupSecret(List<String> secrets) {
    this.secrets = secrets;
  }

  /** Returns a new secret of 256 random bits. */
  public static String random() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Returns whether a secret is given, usable or not. */
  static boolean isGiven(Config config, Map<String, String> environment) {
    return environment.containsKey(VARIABLE) || !file(config, environment).isEmpty();
  }

  /**
   * Returns the secret, or null if none is given. Blocks.
   *
   * @throws IllegalStateException if it is unusable; the message says what to do
   */
  static @Nullable GroupSecret read(Config config, Map<String, String> environment) {
    String text = environment.get(VARIABLE);
    boolean hasFileVariable = !fileVariable(environment).isEmpty();
    if (text != null && hasFileVariable && !unquoted(text).isEmpty()) {
      throw new IllegalStateException(
          VARIABLE + " and " + FILE_VARIABLE + " are both set. Set only one of them");
    }
    if (text != null && !hasFileVariable) {
      return parse(text, VARIABLE);
    }
    String file = file(config, environment);
    String source = "the file that " + (hasFileVariable ? FILE_VARIABLE : FILE) + " names";
    return file.isEmpty() ? null : parse(content(file, source), source);
  }

  private static String file(Config config, Map<String, String> environment) {
    String variable = fileVariable(environment);
    try {
      return variable.isEmpty() ? config.getString(FILE) : variable;
    } catch (ConfigException.WrongType misplaced) {
      throw new IllegalStateException(
          "pekko-raft.secret is a section. Give the secret in " + VARIABLE + ", or in " + FILE);
    }
  }

  private static String fileVariable(Map<String, String> environment) {
    return unquoted(environment.getOrDefault(FILE_VARIABLE, ""));
  }

  /** Docker leaves the quotes of an environment file in a variable's value. */
  static String unquoted(String value) {
    return value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  private static String content(String file, String source) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    } catch (NoSuchFileException | InvalidPathException missing) {
      throw new IllegalStateException(source + " does not exist. Correct the name");
    } catch (AccessDeniedException denied) {
      throw new IllegalStateException(
          source + " cannot be read. Let the user " + System.getProperty("user.name") + " read it");
    } catch (IOException unreadable) {
      throw new IllegalStateException(source + " cannot be read. Check that it is no directory");
    }
    if (bytes.length > MAX_FILE_BYTES) {
      throw unusable(source);
    }
    // Windows PowerShell writes UTF-16, which begins with the byte 0xFE or 0xFF.
    return new String(bytes, bytes.length > 0 && (bytes[0] & 0xFE) == 0xFE ? UTF_16 : UTF_8);
  }

  static GroupSecret parse(String text, String source) {
    List<String> secrets = SEPARATORS.splitAsStream(text).filter(s -> !s.isEmpty()).toList();
    if (secrets.isEmpty()) {
      throw new IllegalStateException(
          source + " is empty. Give all processes the same secret, which `raft secret` prints");
    }
    if (secrets.size() > MAX_SECRETS || !secrets.stream().allMatch(GroupSecret::looksRandom)) {
      throw unusable(source);
    }
    return new GroupSecret(secrets);
  }

  private static boolean looksRandom(String secret) {
    return DIGITS.matcher(secret).matches()
        && secret.chars().distinct().count() >= MIN_DIFFERENT_DIGITS;
  }

  private static IllegalStateException unusable(String source) {
    return new IllegalStateException(
        source
            + " must have a secret of at least 32 random hex digits, and nothing else but up to"
            + " three more such secrets. `raft secret` prints a good one"
            + (source.equals(VARIABLE) ? ". The name of a file belongs in " + FILE_VARIABLE : ""));
  }

  /** Returns the HMAC of the key under each secret, in hexadecimal. */
  List<String> tags(PublicKey key) throws GeneralSecurityException {
    List<String> tags = new ArrayList<>();
    for (String secret : secrets) {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret.getBytes(US_ASCII), HMAC));
      mac.update(LABEL);
      tags.add(HexFormat.of().formatHex(mac.doFinal(key.getEncoded())));
    }
    return tags;
  }
}

package io.pekkoraft.admin.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.persistence.file.PosixSupport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The token for the administration of a node that has no configured credentials. The node keeps it
 * in its data directory, so only those who can read the data anyway can administer the node.
 *
 * <p>The node's refusal names the file, and a tool on the same machine repeats its request with the
 * content. Any program that the tool talks to can name a file, but gains nothing by that:
 *
 * <ul>
 *   <li>The token begins with the address at which its node listens, and the tool sends it nowhere
 *       else. The content of any other file does not begin that way.
 *   <li>Another program can listen at that address only while the node is down, and the node draws
 *       a new token at each start.
 * </ul>
 *
 * @param file the absolute path of the file that holds the token
 */
public record AdminToken(Path file, String value) {
  /** The header of a refusal that has the file's path, percent-encoded. */
  public static final String HEADER = "Raft-Token-File";

  private static final String NAME = "http-token";
  private static final String ANY_ADDRESS = "any";
  private static final int RANDOM_BYTES = 32;

  /**
   * Draws a token, and replaces the file. The caller holds the directory's lock, and does not
   * listen yet. Blocks.
   *
   * @param address the resolved address at which the node will listen
   */
  public static AdminToken write(Path dataDirectory, InetSocketAddress address) throws IOException {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    String value = prefix(address) + HexFormat.of().formatHex(random);
    Path file = dataDirectory.toAbsolutePath().normalize().resolve(NAME);
    Files.deleteIfExists(file);
    Files.createFile(file, PosixSupport.attributes(file, "rw-------"));
    Files.writeString(file, value + "\n");
    return new AdminToken(file, value);
  }

  /**
   * Returns the token in the file that a refusal names. It is empty unless this user can read the
   * file, and the token belongs to the node that has refused. Blocks.
   *
   * @param header the value of {@link #HEADER}
   * @param node the address to which the refused request went
   */
  public static Optional<String> find(String header, InetSocketAddress node) {
    try {
      Path file = Path.of(URLDecoder.decode(header, UTF_8));
      if (!isOnThisMachine(node) || !file.endsWith(NAME) || !Files.isRegularFile(file)) {
        return Optional.empty();
      }
      String ofAnyAddress = prefix(new InetSocketAddress(node.getPort()));
      return Optional.of(TokenFile.read(file))
          .filter(token -> token.startsWith(prefix(node)) || token.startsWith(ofAnyAddress));
    } catch (IOException | IllegalArgumentException unusable) {
      return Optional.empty(); // The refusal tells the user what to do.
    }
  }

  private static boolean isOnThisMachine(InetSocketAddress node) throws IOException {
    InetAddress host = node.getAddress();
    return !node.isUnresolved()
        && (host.isLoopbackAddress()
            || host.isAnyLocalAddress()
            || NetworkInterface.getByInetAddress(host) != null);
  }

  private static String prefix(InetSocketAddress address) {
    InetAddress host = address.getAddress();
    return (host.isAnyLocalAddress() ? ANY_ADDRESS : HexFormat.of().formatHex(host.getAddress()))
        + "-"
        + address.getPort()
        + "-";
  }

  /** Returns the value of {@link #HEADER}. */
  public String header() {
    return URLEncoder.encode(file.toString(), UTF_8);
  }

  /** Returns the option with which curl presents the token. */
  public String curlOption() {
    return "-H \"Authorization: Bearer $(cat '%s')\""
        .formatted(file.toString().replace("'", "'\\''"));
  }

  @Override
  public String toString() {
    return file.toString();
  }
}

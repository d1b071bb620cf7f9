package io.pekkoraft.server.http.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request, without normalization. Pekko's {@code Uri} removes the segments
 * {@code .} and {@code ..}, even if they are percent-encoded. A key may contain such segments, and
 * removing them would turn it into a different key.
 *
 * @param path the percent-decoded path; a plus sign stays a plus sign and does not become a space
 * @param query the raw query string; null if there is none
 */
public record RequestTarget(String path, @Nullable String query) {

  /**
   * @throws IllegalArgumentException if the target is not percent-encoded UTF-8; the client gets
   *     the message
   */
  public static RequestTarget of(HttpRequest request) {
    // HttpServer's settings make Pekko add this header.
    String target = request.getHeader(RawRequestURI.class).orElseThrow().uri();
    int end = target.indexOf('?');
    String path = end < 0 ? target : target.substring(0, end);
    String query = end < 0 ? null : target.substring(end + 1);
    if (query != null) {
      var unused = decoded(query); // rejects invalid UTF-8, which Pekko would turn into U+FFFD
    }
    return new RequestTarget(decoded(withoutHost(path)), query);
  }

  /** Returns the decoded parameter names, including duplicates. */
  List<String> parameterNames() {
    return query == null
        ? List.of()
        : Arrays.stream(query.split("&", -1))
            .filter(parameter -> !parameter.isEmpty())
            .map(parameter -> decoded(parameter.split("=", 2)[0]))
            .toList();
  }

  /** Strips the scheme and host from a target in absolute form, which clients send to proxies. */
  private static String withoutHost(String path) {
    int authority = path.startsWith("/") ? -1 : path.indexOf("://");
    if (authority < 0) {
      return path;
    }
    int slash = path.indexOf('/', authority + 3);
    return slash < 0 ? "/" : path.substring(slash);
  }

  private static String decoded(String path) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (int i = 0; i < path.length(); i++) {
        char c = path.charAt(i);
        if (c == '%') {
          bytes.write(Integer.parseInt(path, i + 1, i + 3, 16));
          i += 2;
        } else {
          bytes.writeBytes(String.valueOf(c).getBytes(UTF_8));
        }
      }
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray())).toString();
    } catch (CharacterCodingException | IndexOutOfBoundsException | NumberFormatException wrong) {
      throw new IllegalArgumentException(
          "keys and parameters must be UTF-8, percent-encoded", wrong);
    }
  }
}

package io.pekkoraft.server.http.security;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpProtocols;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;

/**
 * Determines where a request comes from. A loopback address does not prove that the sender is a
 * local user, because a reverse proxy or a browser on the same machine can send requests on behalf
 * of others.
 *
 * @param ownHosts names of this machine in addition to {@code localhost} and the loopback addresses
 * @param allowedOrigins the origins of the web pages that may send writes, as {@code
 *     https://host:port}
 */
record RequestOrigin(Set<String> ownHosts, Set<String> allowedOrigins) {
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("localhost\\.?|127(\\.[0-9]{1,3}){3}|0\\.0\\.0\\.0|\\[[0:]*:0*1?]");
  private static final Set<String> FORWARDING = Set.of("forwarded", "via", "x-real-ip");
  private static final Pattern ORIGIN = Pattern.compile("[a-z][a-z0-9+.-]*://[^/*?#\\s]+");

  /**
   * @throws IllegalArgumentException if an origin is not written as browsers send it
   */
  static RequestOrigin of(List<String> ownHosts, List<String> allowedOrigins) {
    for (String origin : allowedOrigins) {
      if (!ORIGIN.matcher(lower(origin)).matches()) {
        throw new IllegalArgumentException(
            ("allowed-origins has '%s'; an origin must look like https://shop.example:8443,"
                    + " without a path or a wildcard")
                .formatted(origin));
      }
    }
    return new RequestOrigin(lower(ownHosts), lower(allowedOrigins));
  }

  /** Returns the reason why the sender does not count as a local user; empty for a local user. */
  Optional<String> whyNotLocal(HttpRequest request) {
    boolean isLoopback =
        request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(RemoteAddress::getAddress)
            .filter(InetAddress::isLoopbackAddress)
            .isPresent();
    if (!isLoopback) {
      return Optional.of("the request does not come from a loopback address");
    }
    for (HttpHeader header : request.getHeaders()) {
      String name = header.lowercaseName();
      if (FORWARDING.contains(name) || name.startsWith("x-forwarded-")) {
        return Optional.of("the request has the header " + header.name() + ", which proxies add");
      }
    }
    if (request.protocol().equals(HttpProtocols.HTTP_1_0)) {
      // By default nginx adds no forwarding header and rewrites Host, so only its use of HTTP/1.0
      // reveals it as a proxy.
      return Optional.of("the request uses HTTP/1.0, as proxies do");
    }
    return isOwn(host(request))
        ? Optional.empty()
        : Optional.of("the Host header does not name this machine; send the request to 127.0.0.1");
  }

  /**
   * Returns whether the request comes from a web page that is not allowed to write. A page counts
   * as the node's own only if its origin equals the {@code Host} header and also names this
   * machine. Equality alone is not enough, because DNS rebinding can point any name at this node.
   */
  boolean isForeignPage(HttpRequest request) {
    String origin = lower(request.getHeader("Origin").map(HttpHeader::value).orElse(""));
    String host = host(request);
    boolean isOwnPage = isOwn(host) && origin.replaceFirst("^https?://", "").equals(host);
    return !origin.isEmpty() && !isOwnPage && !allowedOrigins.contains(origin);
  }

  private static String host(HttpRequest request) {
    return lower(request.getHeader("Host").map(HttpHeader::value).orElse("localhost"));
  }

  private boolean isOwn(String hostAndPort) {
    String host = hostAndPort.replaceFirst(":[0-9]*$", "");
    return LOOPBACK_HOST.matcher(host).matches() || ownHosts.contains(host);
  }

  private static Set<String> lower(List<String> texts) {
    return texts.stream().map(RequestOrigin::lower).collect(Collectors.toUnmodifiableSet());
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}

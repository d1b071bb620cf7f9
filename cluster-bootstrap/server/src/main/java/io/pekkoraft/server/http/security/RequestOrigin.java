package io.pekkoraft.server.http.security;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Recognizes the requests that a browser sends for another site's page. Such a page either shows in
 * the header {@code Origin}, or has pointed its own name at this node (DNS rebinding), which shows
 * in the header {@code Host}. The headers only ever lead to a refusal, because any other client can
 * choose them freely.
 *
 * @param ownHosts names of this node in addition to {@code localhost} and IP addresses
 * @param allowedOrigins the origins of the web pages that may send writes, as {@code
 *     https://host:port}
 */
record RequestOrigin(Set<String> ownHosts, Set<String> allowedOrigins) {
  /** Matches the hosts that a browser does not look up in DNS, so nobody can rebind them. */
  private static final Pattern FIXED_HOST =
      Pattern.compile("localhost|[0-9]{1,3}(\\.[0-9]{1,3}){3}|\\[[^]]+]");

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
    return new RequestOrigin(
        lower(ownHosts.stream().map(RequestOrigin::withoutFinalDot).toList()),
        lower(allowedOrigins));
  }

  /** Returns whether the header {@code Host} names this node. */
  boolean hasOwnHost(HttpRequest request) {
    String host = withoutFinalDot(host(request).replaceFirst(":[0-9]*$", ""));
    return FIXED_HOST.matcher(host).matches() || ownHosts.contains(host);
  }

  /**
   * Returns whether the request comes from a web page that is not allowed to write. A page counts
   * as the node's own only if its origin equals the {@code Host} header and also names this node.
   */
  boolean isForeignPage(HttpRequest request) {
    String origin = lower(request.getHeader("Origin").map(HttpHeader::value).orElse(""));
    if (origin.isEmpty() || allowedOrigins.contains(origin)) {
      return false;
    }
    return !hasOwnHost(request) || !origin.replaceFirst("^https?://", "").equals(host(request));
  }

  private static String host(HttpRequest request) {
    return lower(request.getHeader("Host").map(HttpHeader::value).orElse("localhost"));
  }

  private static String withoutFinalDot(String host) {
    return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  private static Set<String> lower(List<String> texts) {
    return texts.stream().map(RequestOrigin::lower).collect(Collectors.toUnmodifiableSet());
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}

package io.pekkoraft.server.http.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.files.AdminToken;
import io.pekkoraft.admin.files.PemFiles;
import io.pekkoraft.admin.files.ReloadedValue;
import io.pekkoraft.admin.files.TokenFile;
import io.pekkoraft.server.http.response.Problem;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.SslSessionInfo;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes HTTP requests.
 *
 * <p>The node can be configured to require credentials: a token, or a client certificate from a
 * trusted authority. Every request then needs them, except the health probes, and reads if the
 * operator has opened those.
 *
 * <p>If no credentials are configured, any client except another site's web page may read and
 * write: see {@link RequestOrigin}. Administration then needs the {@link AdminToken}. The sender's
 * address never counts, because a proxy or a tunnel makes any client look like a local user.
 */
public final class HttpProtection {
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private final @Nullable Supplier<String> token;
  private final @Nullable Supplier<PemFiles.Tls> tls;
  private final boolean asksClients;
  private final @Nullable AdminToken adminToken;
  private final RequestOrigin sender;
  private final boolean opensReads;

  private HttpProtection(
      @Nullable Supplier<String> token,
      @Nullable Supplier<PemFiles.Tls> tls,
      boolean asksClients,
      @Nullable AdminToken adminToken,
      RequestOrigin sender,
      boolean opensReads) {
    this.token = token;
    this.tls = tls;
    this.asksClients = asksClients;
    this.adminToken = adminToken;
    this.sender = sender;
    this.opensReads = opensReads;
  }

  /**
   * Returns an instance that requires no credentials, so every program that reaches the port may
   * read and write. Nobody may administer the node.
   */
  public static HttpProtection none() {
    return of(null, null, null, null);
  }

  /**
   * Creates an instance from files, which are reloaded when they change.
   *
   * @param tokenFile a file that contains only the token; null for none
   * @param certificate the node's certificate chain, as PEM; null for none
   * @param key its private key, as PEM
   * @param clientAuthorities the authorities whose client certificates are accepted, as PEM; null
   *     for none
   * @throws IllegalArgumentException if a file cannot be used; the message says why
   */
  public static HttpProtection of(
      @Nullable Path tokenFile,
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Path clientAuthorities) {
    if (clientAuthorities != null && certificate == null) {
      throw new IllegalArgumentException(
          "tls.client-authorities needs tls.certificate: only HTTPS has client certificates");
    }
    return new HttpProtection(
        tokenFile == null
            ? null
            : new ReloadedValue<>(List.of(tokenFile), files -> TokenFile.token(files.get(0))),
        certificate == null && key == null
            ? null
            : PemFiles.tls(certificate, key, clientAuthorities),
        clientAuthorities != null,
        null,
        RequestOrigin.of(List.of(), List.of()),
        false);
  }

  /** Returns a copy that also accepts this token, for a node without configured credentials. */
  public HttpProtection withAdminToken(AdminToken own) {
    return new HttpProtection(token, tls, asksClients, own, sender, opensReads);
  }

  /** Returns a copy that answers reads as a node without credentials does. */
  public HttpProtection withOpenReads() {
    return new HttpProtection(token, tls, asksClients, adminToken, sender, true);
  }

  /**
   * Returns a copy that trusts the given host names and origins.
   *
   * @param ownHosts the names by which clients without credentials may reach the node
   * @param allowedOrigins the origins of the web pages that may send writes
   * @throws IllegalArgumentException if an origin is malformed
   */
  public HttpProtection withKnownNames(List<String> ownHosts, List<String> allowedOrigins) {
    return new HttpProtection(
        token,
        tls,
        asksClients,
        adminToken,
        RequestOrigin.of(ownHosts, allowedOrigins),
        opensReads);
  }

  /** Returns whether a token or a client certificate is configured. */
  public boolean hasCredentials() {
    return token != null || asksClients;
  }

  /** Describes the access rules for a log message. */
  public String describe() {
    if (!hasCredentials()) {
      return "reads and writes are open to every program that reaches the port; administration "
          + (adminToken == null ? "is off" : "needs the token in " + adminToken.file());
    }
    return (opensReads ? "reads are open; " : "reads, ")
        + "writes and administration need "
        + credentials()
        + (tls == null ? ", which is sent unencrypted" : "");
  }

  private String credentials() {
    if (token == null) {
      return "a client certificate";
    }
    return asksClients ? "the token or a client certificate" : "the token";
  }

  /** Returns the node's current certificate chain, leaf first; empty without TLS. */
  public List<X509Certificate> certificates() {
    return tls == null ? List.of() : tls.get().chain();
  }

  /**
   * Returns the start of a curl command for an administrative request. The caller appends the path
   * and the closing quote.
   *
   * @param http the node's HTTP address; null if it is unknown
   * @param host the host on which the node listens
   */
  public String curl(@Nullable String http, String host) {
    String address = http == null ? "127.0.0.1:PORT" : http;
    String port = address.substring(address.lastIndexOf(':') + 1);
    return "curl -X POST "
        + curlCredentials()
        + (tls == null ? "'http://" + inUrl(host) + ":" + port : "'https://" + address);
  }

  private String curlCredentials() {
    if (adminToken != null) {
      return adminToken.curlOption() + " ";
    }
    if (token != null) {
      return "-H 'Authorization: Bearer TOKEN' ";
    }
    return asksClients ? "--cert CERTIFICATE --key KEY " : "";
  }

  /** Converts a bind host to the host that a local user would put in a URL. */
  private static String inUrl(String host) {
    if (List.of("0.0.0.0", "::", "[::]").contains(host)) {
      return "127.0.0.1";
    }
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  public String scheme() {
    return tls == null ? "http" : "https";
  }

  /** Returns a factory of server-side TLS engines; null without TLS. */
  public @Nullable Supplier<SSLEngine> engines() {
    Supplier<PemFiles.Tls> contexts = tls;
    return contexts == null
        ? null
        : () -> {
          SSLEngine engine = contexts.get().context().createSSLEngine();
          engine.setUseClientMode(false);
          engine.setWantClientAuth(asksClients);
          return engine;
        };
  }

  /** Returns an error response if the request lacks the required access; otherwise empty. */
  public Optional<HttpResponse> refusal(HttpRequest request, Access access) {
    if (access == Access.PROBE) {
      return Optional.empty();
    }
    String authorization = request.getHeader("Authorization").map(HttpHeader::value).orElse("");
    if (isToken(after(BEARER, authorization))) {
      return Optional.empty();
    }
    if (!hasCredentials()) {
      return refusalWithoutCredentials(request, access);
    }
    if (opensReads && access == Access.READ && sender.hasOwnHost(request)) {
      return Optional.empty();
    }
    // Browsers send certificates and passwords automatically, even for cross-origin requests.
    if (sender.isForeignPage(request)) {
      return Optional.of(foreignPage());
    }
    boolean isKnown =
        (asksClients && showsCertificate(request))
            || (access == Access.READ && isToken(password(authorization)));
    return isKnown ? Optional.empty() : Optional.of(unauthorized(access));
  }

  private Optional<HttpResponse> refusalWithoutCredentials(HttpRequest request, Access access) {
    if (!sender.hasOwnHost(request)) {
      return Optional.of(
          Problem.forbidden(
              "a node without credentials answers only to its own names, and the Host header has"
                  + " another. Use an IP address, add the name to"
                  + " pekko-raft.node.http.allowed-hosts, or set pekko-raft.node.http.token-file"));
    }
    if (access == Access.READ) {
      return Optional.empty(); // A browser does not show the answer to another site's page.
    }
    if (sender.isForeignPage(request)) {
      return Optional.of(foreignPage());
    }
    return access == Access.WRITE ? Optional.empty() : Optional.of(noAdministrator());
  }

  private static HttpResponse foreignPage() {
    return Problem.forbidden(
        "this request comes from a web page (it has an Origin header) that is not listed in"
            + " pekko-raft.node.http.allowed-origins");
  }

  private HttpResponse noAdministrator() {
    if (adminToken == null) {
      return Problem.forbidden(
          "this node has no token for administrators, and its log says why. Use raft with --member,"
              + " or set pekko-raft.node.http.token-file");
    }
    return Problem.unauthorized(
            ("this request needs the token in the file %s on the node's machine. Run raft there as"
                    + " a user who may read that file, or name the file in"
                    + " PEKKO_RAFT_HTTP_TOKEN_FILE, or use curl %s. To administer all nodes from"
                    + " one machine, set pekko-raft.node.http.token-file")
                .formatted(adminToken.file(), adminToken.curlOption()))
        .addHeader(RawHeader.create(AdminToken.HEADER, adminToken.header()));
  }

  private HttpResponse unauthorized(Access access) {
    if (token == null) {
      return Problem.unauthorized(
          "this node requires a client certificate from an authority that it trusts");
    }
    HttpResponse refusal =
        Problem.unauthorized(
            "this node requires its token: use curl -H 'Authorization: Bearer TOKEN', or"
                + " PEKKO_RAFT_HTTP_TOKEN_FILE for bin/raft"
                + (asksClients ? ", or a client certificate" : ""));
    // The Basic challenge makes a browser prompt for a password. A user who enters the token there
    // can see the status page.
    return access == Access.READ
        ? refusal.addHeader(RawHeader.create("WWW-Authenticate", "Basic realm=\"pekko-raft\""))
        : refusal;
  }

  private boolean isToken(String shown) {
    return (token != null && isSame(token.get(), shown))
        || (adminToken != null && isSame(adminToken.value(), shown));
  }

  private static boolean isSame(String secret, String shown) {
    return MessageDigest.isEqual(secret.getBytes(UTF_8), shown.getBytes(UTF_8));
  }

  /**
   * Returns the credentials after the scheme, or an empty string if the header uses another scheme.
   */
  private static String after(String scheme, String authorization) {
    return authorization.regionMatches(true, 0, scheme, 0, scheme.length())
        ? authorization.substring(scheme.length()).strip()
        : "";
  }

  private static String password(String authorization) {
    try {
      String pair = new String(Base64.getDecoder().decode(after(BASIC, authorization)), UTF_8);
      return pair.substring(pair.indexOf(':') + 1);
    } catch (IllegalArgumentException notBase64) {
      return "";
    }
  }

  private static boolean showsCertificate(HttpRequest request) {
    Optional<SSLSession> session =
        request.getAttribute(AttributeKeys.sslSession).map(SslSessionInfo::getSession);
    if (session.isEmpty()) {
      return false;
    }
    try {
      return session.get().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException none) {
      return false;
    }
  }
}

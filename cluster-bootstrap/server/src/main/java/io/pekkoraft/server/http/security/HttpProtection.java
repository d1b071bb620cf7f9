package io.pekkoraft.server.http.security;

import static java.nio.charset.StandardCharsets.UTF_8;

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
 * Decides who may do what over HTTP.
 *
 * <p>If a token or authorities for client certificates are configured, writing and administering
 * need those credentials, from every address, and reading can be made to need them too. Otherwise
 * everybody may read and write, except foreign web pages, and only users of the node's own machine
 * may administer: see {@link RequestOrigin}. Probes are always open.
 */
public final class HttpProtection {
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private final @Nullable Supplier<String> token;
  private final @Nullable Supplier<PemFiles.Tls> tls;
  private final boolean asksClients;
  private final boolean protectsReads;
  private final RequestOrigin sender;

  private HttpProtection(
      @Nullable Supplier<String> token,
      @Nullable Supplier<PemFiles.Tls> tls,
      boolean asksClients,
      boolean protectsReads,
      RequestOrigin sender) {
    this.token = token;
    this.tls = tls;
    this.asksClients = asksClients;
    this.protectsReads = protectsReads;
    this.sender = sender;
  }

  /** Every program that reaches the port may write. */
  public static HttpProtection none() {
    return of(null, null, null, null);
  }

  /**
   * Files are read again when they change.
   *
   * @param tokenFile has the token alone; null for none
   * @param certificate the node's certificate and those up to its authority, as PEM; null for none
   * @param key its private key, as PEM
   * @param clientAuthorities certificates of authorities, as PEM; null for none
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
        false,
        RequestOrigin.of(List.of(), List.of()));
  }

  /**
   * The same protection, in which reads need credentials too.
   *
   * @throws IllegalArgumentException if there are no credentials that a client could show
   */
  public HttpProtection withProtectedReads() {
    if (!hasCredentials()) {
      throw new IllegalArgumentException(
          "protect-reads needs token-file or tls.client-authorities");
    }
    return new HttpProtection(token, tls, asksClients, true, sender);
  }

  /**
   * The same protection, with more hosts and web pages that are not foreign.
   *
   * @param ownHosts names by which users of this machine may reach the node
   * @param allowedOrigins web pages that may write
   * @throws IllegalArgumentException if an origin is malformed
   */
  public HttpProtection withKnownNames(List<String> ownHosts, List<String> allowedOrigins) {
    return new HttpProtection(
        token, tls, asksClients, protectsReads, RequestOrigin.of(ownHosts, allowedOrigins));
  }

  /** Whether writes need a token or a client certificate. */
  public boolean hasCredentials() {
    return token != null || asksClients;
  }

  /** Says who may read and write, for the log. */
  public String describe() {
    if (!hasCredentials()) {
      return "reads and writes are open to every program that reaches the port; set"
          + " pekko-raft.node.http.token-file to require a token";
    }
    return (protectsReads ? "reads and writes need " : "reads are open; writes need ")
        + credentials()
        + (tls == null ? ", which is sent unencrypted" : "");
  }

  private String credentials() {
    if (token == null) {
      return "a client certificate";
    }
    return asksClients ? "the token or a client certificate" : "the token";
  }

  /** The chain that the node shows now, its own certificate first; empty without TLS. */
  public List<X509Certificate> certificates() {
    return tls == null ? List.of() : tls.get().chain();
  }

  /**
   * The beginning of a command that administers a node, up to the path.
   *
   * @param http where the node serves HTTP; null if it does not know
   * @param host at which it listens
   */
  public String curl(@Nullable String http, String host) {
    String address = http == null ? "127.0.0.1:PORT" : http;
    String port = address.substring(address.lastIndexOf(':') + 1);
    String credentials =
        token != null
            ? "-H 'Authorization: Bearer TOKEN' "
            : asksClients ? "--cert CERTIFICATE --key KEY " : "";
    return "curl -X POST "
        + credentials
        + (tls == null ? "'http://" + inUrl(host) + ":" + port : "'https://" + address);
  }

  /** How a user of the node's machine reaches a node that listens at this host. */
  private static String inUrl(String host) {
    if (List.of("0.0.0.0", "::", "[::]").contains(host)) {
      return "127.0.0.1";
    }
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** What the node's addresses begin with. */
  public String scheme() {
    return tls == null ? "http" : "https";
  }

  /** Makes the node's end of each connection; null without TLS. */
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

  /** The answer to a request that may not do what it asks for; empty if it may. */
  public Optional<HttpResponse> refusal(HttpRequest request, Access access) {
    if (access == Access.PROBE || (access == Access.READ && !protectsReads)) {
      return Optional.empty();
    }
    String authorization = request.getHeader("Authorization").map(HttpHeader::value).orElse("");
    if (isToken(after(BEARER, authorization))) {
      return Optional.empty();
    }
    // A browser sends certificates and passwords by itself, also for a foreign page.
    if (sender.isForeignPage(request)) {
      return Optional.of(
          Problem.forbidden(
              "this request comes from a web page (it has an Origin header) that is not listed in"
                  + " pekko-raft.node.http.allowed-origins"));
    }
    if (hasCredentials()) {
      boolean isKnown =
          (asksClients && showsCertificate(request))
              || (access == Access.READ && isToken(password(authorization)));
      return isKnown ? Optional.empty() : Optional.of(unauthorized(access));
    }
    return access == Access.ADMINISTER
        ? sender.whyNotLocal(request).map(HttpProtection::notLocal)
        : Optional.empty();
  }

  private static HttpResponse notLocal(String why) {
    return Problem.forbidden(
        "a node without a token takes this request only from the machine itself, and "
            + why
            + ". To administer it from elsewhere, set pekko-raft.node.http.token-file");
  }

  private HttpResponse unauthorized(Access access) {
    if (token == null) {
      return Problem.unauthorized(
          "this node wants a client certificate from an authority that it trusts");
    }
    HttpResponse refusal =
        Problem.unauthorized(
            "this node wants its token: use curl -H 'Authorization: Bearer TOKEN', or"
                + " PEKKO_RAFT_HTTP_TOKEN_FILE for bin/raft"
                + (asksClients ? ", or a client certificate" : ""));
    // With this challenge a browser asks for the token as a password, to show the status page.
    return access == Access.READ
        ? refusal.addHeader(RawHeader.create("WWW-Authenticate", "Basic realm=\"pekko-raft\""))
        : refusal;
  }

  private boolean isToken(String shown) {
    return token != null
        && MessageDigest.isEqual(token.get().getBytes(UTF_8), shown.getBytes(UTF_8));
  }

  /** Empty if the header has another scheme. */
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

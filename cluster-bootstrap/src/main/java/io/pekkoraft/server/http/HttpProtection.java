package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.SslSessionInfo;
import org.jspecify.annotations.Nullable;

/**
 * Who may do what over HTTP. Everybody may look. Where a token or authorities of clients are
 * configured, only who shows the token, or a certificate of theirs, may write and administer.
 */
public final class HttpProtection {

  /** Set where the sender has shown a token or a certificate. */
  private static final AttributeKey<Boolean> KNOWN =
      AttributeKey.create("pekko-raft-known", Boolean.class);

  private static final String BEARER = "Bearer ";
  private static final char BYTE_ORDER_MARK = '\ufeff';

  private final @Nullable Supplier<byte[]> token;
  private final @Nullable Supplier<SSLContext> tls;
  private final boolean asksClients;

  private HttpProtection(
      @Nullable Supplier<byte[]> token, @Nullable Supplier<SSLContext> tls, boolean asksClients) {
    this.token = token;
    this.tls = tls;
    this.asksClients = asksClients;
  }

  /** Whoever reaches the port may write. */
  public static HttpProtection none() {
    return new HttpProtection(null, null, false);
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
      throw new IllegalArgumentException("clients show certificates only where the node has one");
    }
    return new HttpProtection(
        tokenFile == null
            ? null
            : new FromFiles<>(List.of(tokenFile), contents -> token(contents.get(0))),
        certificate == null && key == null
            ? null
            : PemFiles.context(certificate, key, clientAuthorities),
        clientAuthorities != null);
  }

  private static byte[] token(byte[] content) {
    String text = new String(content, UTF_8).strip();
    String token = text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1).strip() : text;
    if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new IllegalArgumentException("a token is one line of ASCII without blanks");
    }
    return token.getBytes(UTF_8);
  }

  /**
   * The beginning of a command that administers a node, up to the path.
   *
   * @param http where the node serves HTTP; null if it does not know
   */
  String curl(@Nullable String http) {
    String address = http == null ? "127.0.0.1:PORT" : http;
    String port = address.substring(address.lastIndexOf(':') + 1);
    String credentials =
        token != null
            ? "-H 'Authorization: Bearer TOKEN' "
            : asksClients ? "--cert CERTIFICATE --key KEY " : "";
    return "curl -X POST "
        + credentials
        + (tls == null ? "'http://127.0.0.1:" + port : "'https://" + address);
  }

  /** What the node's addresses begin with. */
  public String scheme() {
    return tls == null ? "http" : "https";
  }

  /** Makes the node's end of each connection; null without TLS. */
  @Nullable Supplier<SSLEngine> engines() {
    Supplier<SSLContext> contexts = tls;
    return contexts == null
        ? null
        : () -> {
          SSLEngine engine = contexts.get().createSSLEngine();
          engine.setUseClientMode(false);
          engine.setWantClientAuth(asksClients);
          return engine;
        };
  }

  /** Why a request is not answered; empty if it is. */
  Optional<HttpResponse> refusal(HttpRequest request) {
    boolean looks =
        request.method().equals(HttpMethods.GET) || request.method().equals(HttpMethods.HEAD);
    if (looks || (token == null && !asksClients) || isKnown(request)) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.unauthorized(
            "who changes anything here shows "
                + (token == null
                    ? "a certificate of an authority that this node knows"
                    : "its token: curl -H 'Authorization: Bearer TOKEN', PEKKO_RAFT_HTTP_TOKEN_FILE"
                        + " for bin/raft"
                        + (asksClients ? ", or a certificate" : ""))));
  }

  /** The same request, with whether its sender is known. */
  HttpRequest marked(HttpRequest request) {
    return isKnown(request) ? request.addAttribute(KNOWN, true) : request;
  }

  /** Whether the sender may administer from elsewhere. */
  static boolean isMarked(HttpRequest request) {
    return request.getAttribute(KNOWN).isPresent();
  }

  private boolean isKnown(HttpRequest request) {
    return showsToken(request) || (asksClients && showsCertificate(request));
  }

  private boolean showsToken(HttpRequest request) {
    Supplier<byte[]> wanted = token;
    String shown = request.getHeader("Authorization").map(HttpHeader::value).orElse("");
    return wanted != null
        && shown.regionMatches(true, 0, BEARER, 0, BEARER.length())
        && MessageDigest.isEqual(
            wanted.get(), shown.substring(BEARER.length()).strip().getBytes(UTF_8));
  }

  /** A browser shows its certificate for a page from elsewhere too; then it says so. */
  private static boolean showsCertificate(HttpRequest request) {
    Optional<SSLSession> session =
        request.getAttribute(AttributeKeys.sslSession).map(SslSessionInfo::getSession);
    if (session.isEmpty() || request.getHeader("Origin").isPresent()) {
      return false;
    }
    try {
      return session.get().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException none) {
      return false;
    }
  }
}

package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.files.PemFiles;
import io.pekkoraft.admin.files.TokenFile;
import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a command presents to nodes, and the certificate authorities that it trusts.
 * They are read from files whose paths are given in environment variables. Safe to use from any
 * thread.
 */
public final class HttpAccess {
  /**
   * The server reads the same variable, so on the server's machine one setting works for both the
   * server and the command.
   */
  static final String TOKEN_FILE = "PEKKO_RAFT_HTTP_TOKEN_FILE";

  private static final String AUTHORITIES = "PEKKO_RAFT_TOOL_AUTHORITIES";
  private static final String CERTIFICATE = "PEKKO_RAFT_TOOL_CERTIFICATE";
  private static final String KEY = "PEKKO_RAFT_TOOL_KEY";
  private static final String HTTPS = "https";

  /**
   * The client for plain HTTP. It has a dummy TLS context, because loading the JDK's trusted
   * certificates would take longer than the rest of a short command.
   */
  private static final HttpClient PLAIN =
      build(
          HttpClient.newBuilder()
              .sslContext(new SSLContext(null, null, "none") {})
              .sslParameters(new SSLParameters()));

  private final Map<String, String> variables;
  private @Nullable HttpClient secure;

  public HttpAccess(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Returns a copy that presents the token in this file, unless a variable names another file. */
  public HttpAccess withDefaultToken(Path tokenFile) {
    if (file(TOKEN_FILE) != null) {
      return this;
    }
    Map<String, String> more = new HashMap<>(variables);
    more.put(TOKEN_FILE, tokenFile.toString());
    return new HttpAccess(more);
  }

  /** Returns a client for the node at {@code host:port}. The address may start with a scheme. */
  public NodeClient node(String address) {
    return new NodeClient(address, this);
  }

  private static HttpClient build(HttpClient.Builder withTls) {
    return OpenClients.add(
        withTls.version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(5)).build());
  }

  /**
   * Returns the file that an environment variable names, or null if the variable is unset or blank.
   */
  public @Nullable Path file(String variable) {
    String file = variables.get(variable);
    return file == null || file.isBlank() ? null : Path.of(file.strip());
  }

  /**
   * Returns the client for a scheme. The HTTPS client verifies host names.
   *
   * @throws OperatorException if the files for HTTPS are needed, and cannot be used
   */
  synchronized HttpClient client(String scheme) {
    if (!scheme.equals(HTTPS)) {
      return PLAIN;
    }
    if (secure == null) {
      try {
        SSLContext tls = PemFiles.context(file(CERTIFICATE), file(KEY), file(AUTHORITIES)).get();
        secure = build(HttpClient.newBuilder().sslContext(tls));
      } catch (IllegalArgumentException unfit) {
        throw OperatorException.configuration(
            "%s, %s and %s must name PEM files; %s"
                .formatted(CERTIFICATE, KEY, AUTHORITIES, unfit.getMessage()));
      }
    }
    return secure;
  }

  /** Returns a request builder that carries the bearer token, if one is configured. */
  HttpRequest.Builder request(URI uri) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri);
    Path file = file(TOKEN_FILE);
    return file == null ? request : request.header("Authorization", "Bearer " + token(file));
  }

  private static String token(Path file) {
    try {
      return TokenFile.read(file);
    } catch (IllegalArgumentException unusable) {
      throw OperatorException.configuration(TOKEN_FILE + ": " + unusable.getMessage());
    }
  }

  /**
   * Returns advice for the user about a failed request; empty if the node is merely down or slow.
   */
  String advice(URI uri, IOException failure) {
    List<Throwable> causes =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    String node = uri.getRawAuthority();
    String cause = causes.get(causes.size() - 1).getMessage();
    if (failure instanceof ConnectException || failure instanceof HttpTimeoutException) {
      return "";
    }
    if (!uri.getScheme().equals(HTTPS)) {
      return "%s closed the connection; if it serves HTTPS, use --node https://%s"
          .formatted(node, node);
    }
    if (has(causes, CertificateExpiredException.class)
        || has(causes, CertificateNotYetValidException.class)) {
      return "the certificate of %s is not valid now (%s): renew it, or correct this machine's clock"
          .formatted(node, cause);
    }
    if (has(causes, CertPathBuilderException.class)
        || has(causes, CertPathValidatorException.class)) {
      return ("the certificate of %s is not trusted: set %s to a PEM file with the certificate of"
              + " the issuing CA")
          .formatted(node, AUTHORITIES);
    }
    if (has(causes, CertificateException.class)) {
      return ("the certificate of %s is refused (%s): use a host name that the certificate lists,"
              + " or give the node a certificate for this host name")
          .formatted(node, cause);
    }
    return ("the HTTPS connection to %s failed (%s): if the node serves plain HTTP, use --node"
            + " http://%s%s")
        .formatted(
            node,
            cause,
            node,
            file(CERTIFICATE) == null
                ? ""
                : "; otherwise it may have rejected the client certificate " + file(CERTIFICATE));
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> kind) {
    return causes.stream().anyMatch(kind::isInstance);
  }
}

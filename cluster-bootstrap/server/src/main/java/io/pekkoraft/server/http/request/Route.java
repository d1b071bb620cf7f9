package io.pekkoraft.server.http.request;

import io.pekkoraft.server.http.security.Access;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * One entry of {@code Routes}: a method and path, the required access, and the request parts that
 * the route supports. {@link RequestCheck} refuses a request that has any other part.
 *
 * @param path may end with {@code *} or {@code *}{@code /*}; a star stands for any text
 * @param parameters the query parameters that the route accepts
 * @param hint advice that is appended to the error message when a parameter or an {@code
 *     Idempotency-Key} is refused
 */
public record Route(
    Access access,
    HttpMethod method,
    String path,
    Handler handler,
    List<String> parameters,
    Set<Part> parts,
    String hint) {

  /** Parts of a request that not every route acts on. */
  public enum Part {
    BODY,
    /**
     * {@code If-Match} and {@code If-None-Match} on a write. Reads always evaluate these headers.
     */
    CONDITIONS,
    IDEMPOTENCY_KEY,
    /**
     * Unknown parameters, which the response lists as ignored. Only status routes accept them:
     * monitoring tools add parameters of their own, and would consider a healthy node to be down if
     * their requests were refused.
     */
    OTHER_PARAMETERS
  }

  /** A request that has passed all checks. */
  public record Call(HttpRequest request, RequestTarget target, IdempotencyKey once) {
    public String path() {
      return target.path();
    }

    /** Returns the rest of the path after the prefix. */
    public String after(String prefix) {
      return path().substring(prefix.length());
    }
  }

  public interface Handler {
    CompletionStage<HttpResponse> handle(Call call);
  }

  public static Route probe(String path, Handler handler) {
    return new Route(Access.PROBE, HttpMethods.GET, path, handler, List.of(), Set.of(), "");
  }

  public static Route read(String path, Handler handler) {
    return new Route(Access.READ, HttpMethods.GET, path, handler, List.of(), Set.of(), "");
  }

  /**
   * Creates a write route. Its handler must propose commands through {@link Call#once}, so that the
   * request's idempotency key takes effect.
   */
  public static Route write(HttpMethod method, String path, Handler handler) {
    return new Route(
        Access.WRITE, method, path, handler, List.of(), Set.of(Part.IDEMPOTENCY_KEY), "");
  }

  public static Route admin(HttpMethod method, String path, Handler handler) {
    return new Route(Access.ADMINISTER, method, path, handler, List.of(), Set.of(), "");
  }

  public Route parameters(String... names) {
    return new Route(access, method, path, handler, List.of(names), parts, hint);
  }

  public Route with(Part part) {
    Set<Part> more = new HashSet<>(parts);
    more.add(part);
    return new Route(access, method, path, handler, parameters, Set.copyOf(more), hint);
  }

  public Route hint(String text) {
    return new Route(access, method, path, handler, parameters, parts, text);
  }

  public boolean takes(Part part) {
    return parts.contains(part);
  }

  public boolean isRead() {
    return method.equals(HttpMethods.GET);
  }

  public boolean isAt(String asked) {
    if (!path.contains("*")) {
      return asked.equals(path);
    }
    String[] pieces = path.split("\\*", -1);
    return asked.startsWith(pieces[0]) && asked.indexOf(pieces[1], pieces[0].length()) >= 0;
  }
}

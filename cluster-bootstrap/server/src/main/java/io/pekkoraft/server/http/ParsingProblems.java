package io.pekkoraft.server.http;

import io.pekkoraft.server.http.response.Problem;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.model.StatusCodes;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/**
 * Answers requests that are too malformed to reach {@link HttpApi}. Pekko instantiates this class
 * by name.
 */
public final class ParsingProblems extends ParsingErrorHandler {

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    log.debug("a request is refused with {}: {}", status, error.summary());
    boolean ofTarget =
        status.equals(StatusCodes.BadRequest()) && error.summary().contains("target");
    return Problem.unreadable(
        status,
        ofTarget
            ? "non-ASCII characters and percent signs in a URL must be percent-encoded, such as"
                + " %C3%BC for \u00FC"
            : error.summary());
  }
}

package io.pekkoraft.server.http.request;

import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.structures.Command.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/**
 * The headers {@code If-Match} and {@code If-None-Match} (RFC 9110, section 13). Only the keys of
 * maps have {@link EntityTags}.
 *
 * @param ifMatch the entity tags as they were sent, or {@code *}; empty if the header is absent
 */
public record Preconditions(List<String> ifMatch, List<String> ifNoneMatch) {
  private static final String ANY = "*";
  private static final String WEAK = "W/";
  private static final Pattern TAG =
      Pattern.compile("[ \\t,]*(\\*|(?:W/)?\"[^\"]*\")[ \\t]*(?:,[ \\t,]*|$)");

  /**
   * @throws IllegalArgumentException if one of the headers is malformed
   */
  public static Preconditions of(HttpRequest request) {
    return new Preconditions(tags(request, "If-Match"), tags(request, "If-None-Match"));
  }

  private static List<String> tags(HttpRequest request, String name) {
    List<String> tags = new ArrayList<>();
    for (HttpHeader header : request.getHeaders()) {
      if (header.name().equalsIgnoreCase(name)) {
        String value = header.value();
        Matcher tag = TAG.matcher(value);
        int at = 0;
        do {
          if (!tag.region(at, value.length()).lookingAt()) {
            throw new IllegalArgumentException(name + " takes * or an ETag with its quotes");
          }
          tags.add(tag.group(1));
          at = tag.end();
        } while (at < value.length());
      }
    }
    return tags;
  }

  Stream<String> tags() {
    return Stream.concat(ifMatch.stream(), ifNoneMatch.stream());
  }

  boolean isEmpty() {
    return ifMatch.isEmpty() && ifNoneMatch.isEmpty();
  }

  /**
   * Returns the conditions for a write, which the group checks atomically with the write.
   *
   * @throws IllegalArgumentException if the headers express an unsupported condition
   */
  public List<Condition> onWriteOf(String key, EntityTags known) {
    if (ifMatch.size() > 1 || !ifNoneMatch.stream().allMatch(ANY::equals)) {
      throw new IllegalArgumentException(
          "on a write, If-Match must be one ETag or *, and If-None-Match must be *");
    }
    Condition absent = revision(key, 0);
    Condition present = new Condition(key, Condition.Test.PRESENT, 0, new byte[0]);
    List<Condition> conditions = new ArrayList<>();
    for (String tag : ifMatch) {
      if (tag.equals(ANY)) {
        conditions.add(present);
      } else if (known.revisionOf(tag) != 0) {
        conditions.add(revision(key, known.revisionOf(tag)));
      } else {
        conditions.addAll(List.of(present, absent)); // always false, since no key has this tag
      }
    }
    if (!ifNoneMatch.isEmpty()) {
      conditions.add(absent);
    }
    return conditions;
  }

  /** Returns the condition that a key has this revision; 0 means that the key is absent. */
  public static Condition revision(String key, long revision) {
    return new Condition(key, Condition.Test.REVISION, revision, new byte[0]);
  }

  /**
   * Checks the conditions against the response to a read. If a condition does not hold, returns the
   * 304 or 412 response to send instead. Otherwise the result is empty.
   */
  public Optional<HttpResponse> insteadOf(HttpResponse answer) {
    if (isEmpty() || !answer.status().isSuccess()) {
      return Optional.empty();
    }
    List<String> tags = EntityTags.matching(answer);
    if (!ifMatch.isEmpty() && !ifMatch.contains(ANY) && Collections.disjoint(ifMatch, tags)) {
      return Optional.of(
          Problem.notMet(
              "If-Match does not hold: "
                  + (tags.isEmpty() ? "there is no ETag here" : "the ETag is " + tags.get(0))));
    }
    return ifNoneMatch.contains(ANY)
            || tags.stream()
                .anyMatch(tag -> ifNoneMatch.contains(tag) || ifNoneMatch.contains(WEAK + tag))
        ? Optional.of(
            HttpResponse.create()
                .withStatus(StatusCodes.NOT_MODIFIED)
                .addHeaders(answer.getHeaders()))
        : Optional.empty();
  }
}

package io.pekkoraft.server.http.request;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.log.GroupIdentity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The entity tags of the keys of maps. A tag has the form {@code "EPOCH-REVISION"}, because another
 * epoch uses the same revisions for other values. A request may also name just the revision, as
 * long as the group has never been restored or recovered.
 */
public final class EntityTags {
  /** The attribute of a response that lists the tags which match it. */
  private static final AttributeKey<Matching> MATCHING =
      AttributeKey.create("tags", Matching.class);

  private static final Pattern TAG = Pattern.compile("\"(?:[0-9a-f]+-)?([1-9][0-9]{0,17})\"");

  private record Matching(List<String> tags) {}

  private final RaftGroup group;

  /** The epoch before the request is served, or 0 if the member does not run yet. */
  private final long epoch;

  private final boolean acceptsRevisions;

  private EntityTags(RaftGroup group, long epoch, boolean acceptsRevisions) {
    this.group = group;
    this.epoch = epoch;
    this.acceptsRevisions = acceptsRevisions;
  }

  /**
   * Returns the tags for a request that is about to be served. Only a condition with a tag that
   * lacks the epoch costs a question to the member.
   */
  public static CompletionStage<EntityTags> of(RaftGroup group, Preconditions conditions) {
    long epoch = group.epoch();
    if (conditions.tags().noneMatch(tag -> tag.endsWith("\"") && !tag.contains("-"))) {
      return CompletableFuture.completedFuture(new EntityTags(group, epoch, false));
    }
    return group
        .status()
        .thenApply(status ->
            new EntityTags(group, epoch, status.term() > 0 && status.term() < GroupIdentity.TERMS));
  }

  /** Adds the header {@code ETag} to a response. */
  public HttpResponse addTo(HttpResponse response, long revision) {
    List<String> tags = of(revision);
    return response
        .addHeader(RawHeader.create("ETag", tags.get(0)))
        .addAttribute(MATCHING, new Matching(tags));
  }

  /** Returns the tags that match a response. The first one is in its header. */
  static List<String> matching(HttpResponse response) {
    return response.getAttribute(MATCHING).map(Matching::tags).orElse(List.of());
  }

  /** Returns the revision that a tag stands for, or 0 if no key can have this tag. */
  long revisionOf(String tag) {
    Matcher parts = TAG.matcher(tag);
    long revision = parts.matches() ? Long.parseLong(parts.group(1)) : 0;
    return of(revision).contains(tag) ? revision : 0;
  }

  private List<String> of(long revision) {
    String tag =
        "\"" + Long.toHexString(epoch == 0 ? group.epoch() : epoch) + "-" + revision + "\"";
    return acceptsRevisions ? List.of(tag, "\"" + revision + "\"") : List.of(tag);
  }
}

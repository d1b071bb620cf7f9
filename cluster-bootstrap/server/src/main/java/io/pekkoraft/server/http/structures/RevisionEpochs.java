package io.pekkoraft.server.http.structures;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.server.http.response.Problem;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Keeps a revision of one epoch from matching another value in a later epoch, which uses the same
 * revisions. Responses name their epoch in a header. A write names the epoch of its revisions in a
 * parameter, which it may omit as long as the group has never been restored or recovered.
 */
final class RevisionEpochs {
  private static final String PARAMETER = "epoch";

  private RevisionEpochs() {}

  /** Serves a request, and adds the header {@code Raft-Epoch} to a successful response. */
  static CompletionStage<HttpResponse> withHeader(
      StructureRequest asked, Supplier<CompletionStage<HttpResponse>> serve) {
    long before = asked.group().epoch();
    return serve
        .get()
        .thenApply(response -> {
          String epoch = Long.toHexString(before == 0 ? asked.group().epoch() : before);
          return response.status().isSuccess()
              ? response.addHeader(RawHeader.create("Raft-Epoch", epoch))
              : response;
        });
  }

  /**
   * Serves a write, unless its revisions may be from another epoch.
   *
   * @param hasRevisions whether a condition has a revision other than 0, outside an entity tag
   * @throws IllegalArgumentException if the parameter is malformed
   */
  static CompletionStage<HttpResponse> guard(
      StructureRequest asked, boolean hasRevisions, Supplier<CompletionStage<HttpResponse>> write) {
    if (!hasRevisions && !asked.has(PARAMETER)) {
      return write.get();
    }
    long epoch = asked.group().epoch();
    if (epoch == 0) {
      return notYet();
    }
    if (asked.has(PARAMETER)) {
      return named(asked) == epoch
          ? write.get()
          : StructureCalls.now(
              Problem.notMet("the group is in another epoch, so nothing is changed: read again"));
    }
    return asked
        .group()
        .status()
        .thenCompose(status -> {
          if (status.term() >= GroupIdentity.TERMS) {
            return lacksEpoch(epoch);
          }
          try {
            return status.term() == 0 ? notYet() : write.get();
          } catch (IllegalArgumentException malformed) {
            return StructureCalls.now(Problem.malformed(String.valueOf(malformed.getMessage())));
          }
        });
  }

  private static long named(StructureRequest asked) {
    try {
      return Long.parseUnsignedLong(asked.parameter(PARAMETER, ""), 16);
    } catch (NumberFormatException wrong) {
      throw new IllegalArgumentException("?epoch= takes the value of the header Raft-Epoch", wrong);
    }
  }

  private static CompletionStage<HttpResponse> notYet() {
    return StructureCalls.now(
        Problem.unavailable("NoLeader", "this member does not know its group's epoch yet"));
  }

  private static CompletionStage<HttpResponse> lacksEpoch(long epoch) {
    String now = Long.toHexString(epoch);
    return StructureCalls.now(
        Problem.malformed(
            ("the group was restored or recovered, and uses earlier revisions again. So a revision"
                    + " needs the epoch in which it was read, from the header Raft-Epoch. If it was"
                    + " read after that restore or recovery, add epoch=%s (for raft: --epoch %s)")
                .formatted(now, now)));
  }
}

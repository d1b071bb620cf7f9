package io.pekkoraft.cli.journal;

import io.pekkoraft.cli.admin.ArteryConnection;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.FailingEvent;
import io.pekkoraft.journal.admin.IdPage;
import io.pekkoraft.journal.admin.ItemPage;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.admin.JournalStorage;
import io.pekkoraft.journal.admin.ProjectionStatus;
import io.pekkoraft.journal.admin.StoredItem;
import io.pekkoraft.journal.admin.TypeSize;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.jspecify.annotations.Nullable;

/**
 * Runs the subcommands of {@code raft journal}. Each method sends a request to the journal, prints
 * the result, and returns the exit code.
 */
final class JournalSession {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);

  private final JournalAdmin admin;
  private final Duration timeout;
  private final Console console;

  JournalSession(ArteryConnection connection, String member, Duration timeout, Console console) {
    this.admin = connection.handle(member, JournalAdmin::at).withTimeout(timeout);
    this.timeout = timeout;
    this.console = console;
  }

  int status() {
    JournalStorage storage = await(admin.storage());
    print(storage.fields(), JournalLines.storage(storage));
    return exitCode(
        storage.silentNodes().isEmpty()
            && storage.failures().isEmpty()
            && storage.partitions().stream().allMatch(partition -> partition.leader().isPresent())
            && storage.nodes().stream().allMatch(node -> node.roomBytes() > 0));
  }

  int sizes() {
    List<TypeSize> types = console.during(() -> "reading the journal", () -> await(admin.sizes()));
    return print(
        Map.of("types", types.stream().map(TypeSize::fields).toList()), JournalLines.sizes(types));
  }

  int ids(String prefix, String after, int limit) {
    IdPage page = await(admin.ids(prefix, after, limit));
    print(page.fields(), page.ids());
    page.next().ifPresent(next -> console.note("there are more: pass the last id to --after"));
    return Subcommand.DONE;
  }

  int events(String id, long from, int limit) {
    return page(await(admin.events(id, from, limit)), "events");
  }

  int snapshots(String id, long from, int limit) {
    return page(await(admin.snapshots(id, from, limit)), "snapshots");
  }

  private int page(ItemPage page, String kind) {
    print(
        page.fields(),
        page.items().stream().flatMap(item -> JournalLines.item(item).stream()).toList());
    if (page.items().isEmpty()) {
      console.note("there are no such " + kind);
    }
    page.next().ifPresent(next -> console.note("there are more: continue with --from " + next));
    return Subcommand.DONE;
  }

  int state(String id) {
    StoredItem state =
        await(admin.state(id))
            .orElseThrow(() ->
                RequestFailedException.refused(
                    "NotFound",
                    "this id has no durable state. An event-sourced entity has events and"
                        + " snapshots instead"));
    return print(state.fields(), JournalLines.item(state));
  }

  int end(@Nullable String tag, @Nullable String type, int minSlice, int maxSlice) {
    if ((tag == null) == (type == null)) {
      throw new IllegalArgumentException("give either --tag or --type");
    }
    Offset end =
        await(
            tag != null
                ? admin.endOfTag(tag)
                : admin.endOfSlices(Objects.requireNonNull(type), minSlice, maxSlice));
    long offset = end instanceof Sequence sequence ? sequence.value() : 0;
    return print(Map.of("offset", Long.toString(offset)), List.of(Long.toString(offset)));
  }

  int projections() {
    List<ProjectionStatus> all = await(admin.projections());
    print(
        Map.of("projections", all.stream().map(ProjectionStatus::fields).toList()),
        JournalLines.projections(all));
    return exitCode(all.stream().noneMatch(one -> one.isStuck() && !one.isPaused()));
  }

  int pause(String name, String key) {
    return done(admin.pause(name, key), "paused");
  }

  int resume(String name, String key) {
    return done(admin.resume(name, key), "resumed");
  }

  int skip(String name, String key, boolean yes) throws IOException {
    FailingEvent event =
        await(admin.projections()).stream()
            .filter(one -> one.name().equals(name) && one.key().equals(key))
            .flatMap(one -> one.failingEvent().stream())
            .findFirst()
            .orElseThrow(() ->
                RequestFailedException.refused(
                    "NotStuck",
                    "no projection with this name and key is stuck at an event; see raft"
                        + " journal projections"));
    confirm("the projection leaves out " + JournalLines.event(event), yes);
    return done(admin.skip(name, key, event.offset()), "skipped");
  }

  int reset(String name, String key, long offset, boolean yes) throws IOException {
    if (offset == 0 && isKnownToRun(name, key)) {
      console.note(
          "the projection is not paused. To rebuild its read model, pause it before you empty the"
              + " model, or new events can reach the model before the old ones");
    }
    confirm(
        "the projection handles all events"
            + (offset == 0 ? " again" : " after the offset " + offset)
            + ". Its read model is not cleared",
        yes);
    return done(
        admin.reset(name, key, offset == 0 ? Offset.noOffset() : Offset.sequence(offset)), "reset");
  }

  /**
   * The list of projections needs all partitions, but a reset needs only one. So a failure of the
   * list must not stop the reset.
   */
  private boolean isKnownToRun(String name, String key) {
    JournalAdmin brief = admin.withTimeout(Collections.min(List.of(timeout, LOOKUP_TIMEOUT)));
    return await(brief.projections().exceptionally(failure -> List.of())).stream()
        .anyMatch(one -> one.name().equals(name) && one.key().equals(key) && !one.isPaused());
  }

  int erase(List<String> ids, boolean yes) throws IOException {
    confirm(
        "permanently delete all events, snapshots and states of " + String.join(", ", ids), yes);
    Erasure erasure = console.during(() -> "erasing", () -> await(admin.erase(ids, timeout)));
    print(erasure.fields(), JournalLines.erasure(ids, erasure));
    return exitCode(erasure.isComplete() && erasure.unknownIds().isEmpty());
  }

  private void confirm(String plan, boolean yes) throws IOException {
    console.say("plan: " + plan);
    if (!yes && !console.isConfirmed()) {
      throw RequestFailedException.refused("NotConfirmed", "the answer was not yes");
    }
  }

  private int done(CompletionStage<Done> change, String outcome) {
    await(change);
    return print(Map.of("outcome", outcome), List.of(outcome));
  }

  private int print(Map<String, Object> fields, List<String> lines) {
    console.result(fields, lines);
    return Subcommand.DONE;
  }

  private static int exitCode(boolean isGood) {
    return isGood ? Subcommand.DONE : Subcommand.NOT_DONE;
  }

  private static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof JournalAdminException refused) {
        throw new RequestFailedException(
            "JournalRequestFailed",
            refused.mayBeDone() ? MembersResponse.MAY_BE_DONE : MembersResponse.NOT_DONE,
            String.valueOf(refused.getMessage()));
      }
      throw failed;
    }
  }
}

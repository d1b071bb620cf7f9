package io.pekkoraft.server.http.structures;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.RequestJson;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * The HTTP equivalent of {@code RaftStructures}:
 *
 * <ul>
 *   <li>{@code GET}, {@code PUT}, {@code DELETE /map/MAP/KEY}: one key; {@code ?if=REVISION} (0
 *       requires the key to be absent), {@code ?ttl=30s}
 *   <li>{@code GET /map/MAP}: a page of keys; {@code ?prefix=}, {@code ?after=KEY}
 *   <li>{@code POST /map/MAP}: an atomic update of several keys
 *   <li>{@code GET /watch/MAP}: a stream of changes, one per line; {@code ?prefix=}, {@code
 *       ?cursor=} or {@code ?after=REVISION}
 *   <li>{@code GET}, {@code POST /counters/NAME?add=}
 *   <li>{@code GET}, {@code POST}, {@code DELETE /locks/NAME?owner=}; {@code POST} with {@code
 *       ttl=}, {@code wait=}, {@code permits=}; {@code DELETE} with {@code token=}
 * </ul>
 */
public final class StructuresRoute {
  private static final String MAP = "/map/";
  private static final String WATCH = "/watch/";
  private static final String COUNTERS = "/counters/";
  private static final String LOCKS = "/locks/";

  private final ServedNode node;
  private final MapRoute maps;
  private final WatchRoute watches;
  private final LockRoute locks;

  public StructuresRoute(
      ServedNode node, Duration timeout, WaitingRequests waiting, ActorSystem<?> system) {
    StructureCalls calls = new StructureCalls(timeout, waiting, system.executionContext());
    this.node = node;
    this.maps = new MapRoute(calls);
    this.watches = new WatchRoute(node.structures(), calls, system);
    this.locks = new LockRoute(node.structures(), calls, timeout, waiting);
  }

  /**
   * @param body the body of a {@code PUT} or {@code POST}
   */
  public CompletionStage<HttpResponse> handle(
      HttpRequest request, String path, IdempotencyKey once, ByteString body) {
    RaftGroup group = node.group();
    if (group == null) {
      return StructureCalls.now(Problem.unavailable("NoGroup", node.whyNotStarted()));
    }
    StructureRequest asked = new StructureRequest(request, group, once, body);
    try {
      if (path.startsWith(LOCKS)) {
        return locks.lock(asked, path.substring(LOCKS.length()));
      }
      if (path.startsWith(COUNTERS)) {
        return maps.counter(asked, path.substring(1));
      }
      if (path.startsWith(WATCH)) {
        return watches.watch(asked, path.substring(WATCH.length()));
      }
      String key = path.substring(MAP.length());
      int slash = key.indexOf('/');
      if (key.isEmpty() || slash == 0 || slash == key.length() - 1) {
        throw new IllegalArgumentException("at /map/MAP/KEY, MAP and KEY must not be empty");
      }
      return RevisionEpochs.withHeader(
          asked, () -> slash < 0 ? maps.map(asked, key + "/") : maps.key(asked, key));
    } catch (RequestJson.TooLongException tooLong) {
      return StructureCalls.now(Problem.tooLarge(String.valueOf(tooLong.getMessage())));
    } catch (IllegalArgumentException malformed) {
      return StructureCalls.now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
  }
}

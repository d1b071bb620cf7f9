package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.admin.members.MemberLocations;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.codec.WireConditions;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.UsageReport;
import io.pekkoraft.server.http.request.ServedNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code GET /status}.
 *
 * <p>This mapping is not shared with the status page or {@code raft status --json}. Their JSON has
 * other field names and nesting, and scripts rely on each format.
 */
final class StatusJson {
  private StatusJson() {}

  static String of(ServedNode node, RaftStatus status) {
    Map<String, @Nullable Object> body = identity(node);
    body.put("role", status.role().name());
    if (status.configuration().isWitness(status.node())) {
      body.put(MemberLocations.WITNESS, true);
    }
    body.put("term", status.term());
    NodeId leader = status.leader();
    body.put("leader", leader == null ? null : node.describe(leader));
    body.put("commitIndex", status.commitIndex());
    body.put("appliedIndex", status.appliedIndex());
    body.put("durableIndex", status.durableIndex());
    body.put("lastIndex", status.lastIndex());
    body.put("firstIndex", status.firstIndex());
    body.put("snapshotIndex", status.snapshotIndex());
    body.put("keys", node.store().view().entries().size());
    body.put("groupIncarnation", Long.toHexString(status.group().incarnation()));
    List<Object> members = new ArrayList<>();
    for (Member known : status.configuration().members()) {
      members.add(node.describe(known));
    }
    body.put("members", members);
    List<Usage> usage = node.limits().usage();
    body.put("reason", WireConditions.reason(UsageReport.addTo(status, usage)));
    body.put("room", room(usage));
    body.put("removed", status.removed());
    body.put("autopilot", status.autopilot());
    StoppedApplying stopped = status.stopped();
    if (stopped != null) {
      String curl = node.protection().curl(node.httpAddress(status.node()), node.httpHost());
      body.put("stopped", stopped(stopped, curl));
    }
    return Json.render(body);
  }

  private static Map<String, Object> room(List<Usage> usage) {
    Map<String, Object> room = new LinkedHashMap<>();
    for (Usage one : usage) {
      room.put(
          one.resource().label(),
          Map.of("used", one.used(), "limit", one.limit(), "full", one.isFull()));
    }
    return room;
  }

  private static Map<String, Object> stopped(StoppedApplying stopped, String curl) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("index", stopped.index());
    body.put("hash", stopped.hash());
    body.put("cause", stopped.cause());
    body.put("remedy", stopped.remedy());
    body.put("skip", SkipRoute.command(curl, stopped));
    return body;
  }

  static String ofNodeWithoutGroup(ServedNode node) {
    Map<String, @Nullable Object> body = identity(node);
    body.put("role", "FORMING");
    body.put("leader", null);
    body.put("reason", node.whyNotStarted());
    return Json.render(body);
  }

  private static Map<String, @Nullable Object> identity(ServedNode node) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put("cluster", node.identity().cluster());
    body.put("group", node.identity().group());
    body.put("node", node.identity().node().value());
    body.put("incarnation", Long.toHexString(node.identity().incarnation()));
    body.put("version", ProductVersion.get());
    body.put("pid", ProcessHandle.current().pid());
    return body;
  }
}

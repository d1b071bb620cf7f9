package io.pekkoraft.admin.members;

import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides each member's HTTP address, and the transport by which this node reaches that member.
 * The group's configuration does not contain this information.
 */
public interface MemberLocations {
  /** The name of the JSON field that marks a witness. */
  String WITNESS = "witness";

  /** Returns a member's HTTP address as {@code host:port}; null if it is unknown. */
  @Nullable String httpAddress(NodeId member);

  /** Describes the transport to the process at this Artery address; null if it is unknown. */
  @Nullable String transport(String address);

  /** Returns the JSON fields that identify a member. */
  default Map<String, @Nullable Object> describe(NodeId id) {
    Map<String, @Nullable Object> member = new LinkedHashMap<>();
    member.put("id", id.value());
    member.put("http", httpAddress(id));
    return member;
  }

  /** Returns a member's JSON fields, including its address, transport and incarnation. */
  default Map<String, @Nullable Object> describe(Member known) {
    Map<String, @Nullable Object> member = describe(known.id());
    member.put("address", known.address());
    member.put("reachedBy", transport(known.address()));
    member.put("incarnation", Long.toHexString(known.incarnation()));
    if (known.witness()) {
      member.put(WITNESS, true);
    }
    return member;
  }
}

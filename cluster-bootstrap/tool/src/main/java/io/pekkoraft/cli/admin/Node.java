package io.pekkoraft.cli.admin;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * A node of a group, with its answer to a {@link Survey}.
 *
 * @param id the node's id; empty as long as only the node's address is known
 * @param named true if the user named the node, false if it was discovered through another member
 * @param status empty if the status request has not succeeded
 * @param failure the reason why the status is empty
 */
public record Node(
    String id,
    Admin admin,
    boolean named,
    Optional<NodeStatus> status,
    RequestFailedException failure) {
  private static RequestFailedException silent() {
    return RequestFailedException.noAnswer(false, "");
  }

  /** A node that has not answered yet. */
  public Node(String id, Admin admin, boolean named) {
    this(id, admin, named, Optional.empty(), silent());
  }

  /** Returns the id, or the address if the id is unknown. */
  public String name() {
    return id.isEmpty() ? admin.address() : id;
  }

  public boolean answers() {
    return status.isPresent();
  }

  /** Returns whether the node answered with a status that satisfies the predicate. */
  public boolean says(Predicate<NodeStatus> what) {
    return status.filter(what).isPresent();
  }

  /** Returns the node's HTTP client. Call this only for a node that is contacted over HTTP. */
  public NodeClient client() {
    return ((HttpAdmin) admin).client();
  }

  Node with(AdminReply<NodeStatus> answer) {
    String known = id.isEmpty() || !named ? answer.value().map(NodeStatus::node).orElse(id) : id;
    return new Node(known, admin, named, answer.value(), answer.failure().orElse(silent()));
  }

  Node knownAs(String memberId) {
    return id.isEmpty() ? new Node(memberId, admin, named, status, failure) : this;
  }
}

package io.pekkoraft.cli.admin;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * A node of a group, and what it said in a {@link Survey}.
 *
 * @param id empty as long as only its address is known
 * @param named true if the user named it, false if another member did
 * @param status empty if it gave none
 * @param failure why it gave none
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

  /** Returns whether it answered with such a status. */
  public boolean says(Predicate<NodeStatus> what) {
    return status.filter(what).isPresent();
  }

  /** Returns the connection to a node that is asked over HTTP. */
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

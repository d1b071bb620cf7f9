package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests during a leadership transfer, instead of refusing them: on the old leader, on the
 * new one, and on each member that voted for the new one. Afterwards they go to the new leader, or
 * back to the old one. They keep their deadlines.
 */
public final class HeldRequests {
  private final RoleSettings settings;
  private List<ClientRequest> held = new ArrayList<>();
  private long heldBytes;
  private boolean open;
  private @Nullable Consumer<TransferOutcome> replyTo;

  public HeldRequests(RoleSettings settings) {
    this.settings = settings;
  }

  public boolean isOpen() {
    return open;
  }

  public void begin() {
    open = true;
  }

  /** This node leads, and gives it away. */
  public void begin(Consumer<TransferOutcome> asker) {
    open = true;
    replyTo = asker;
  }

  public void hold(List<? extends ClientRequest> requests) {
    requests.forEach(this::hold);
  }

  private void hold(ClientRequest request) {
    int bytes = request.command().length;
    if (bytes > settings.maxCommandBytes()) {
      request.complete(new Outcome.TooLarge(settings.maxCommandBytes()));
    } else if (heldBytes + bytes > settings.maxUncommittedBytes()) {
      request.complete(new Outcome.Overloaded(settings.heartbeatInterval()));
    } else {
      held.add(request);
      heldBytes += bytes;
    }
  }

  /** What a request waits for that is held here. */
  public String awaited(ClientRequest request) {
    return held.stream().map(RaftRequest::original).anyMatch(request::equals)
        ? "the next leader"
        : "";
  }

  /** Forgets requests whose deadline has answered them. */
  public void forgetDone() {
    if (!held.isEmpty()) {
      held.removeIf(ClientRequest::isDone);
      heldBytes = held.stream().mapToLong(request -> request.command().length).sum();
    }
  }

  /** It is over, well: this node leads, or the one that does was heard. */
  public List<ClientRequest> succeeded(NodeId leader, long term) {
    return end(new TransferOutcome.Transferred(leader, term));
  }

  /** It is over, and this node leads on. */
  public List<ClientRequest> aborted(String reason) {
    return end(new TransferOutcome.Aborted(reason));
  }

  /** It is over, and nobody is known to lead. */
  public void failed(String reason, Outcome refusal) {
    end(new TransferOutcome.Aborted(reason)).forEach(request -> request.complete(refusal));
  }

  private List<ClientRequest> end(TransferOutcome outcome) {
    List<ClientRequest> waiting = held;
    Consumer<TransferOutcome> asker = replyTo;
    held = new ArrayList<>();
    heldBytes = 0;
    open = false;
    replyTo = null;
    if (asker != null) {
      asker.accept(outcome);
    }
    return waiting;
  }
}

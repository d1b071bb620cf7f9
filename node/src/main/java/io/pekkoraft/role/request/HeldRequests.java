package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests during a leadership transfer, instead of refusing them. This happens on the old
 * leader, on the new leader, and on each member that voted for the new leader. Afterwards the
 * requests go to whichever member leads. Their deadlines keep running while they are held.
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

  /** Starts holding on the outgoing leader, with a callback for the outcome of the transfer. */
  public void begin(Consumer<TransferOutcome> callback) {
    open = true;
    replyTo = callback;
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

  /** Describes why the request is pending, or returns an empty string if it is not held here. */
  public String awaited(ClientRequest request) {
    return held.contains(request) ? "the next leader" : "";
  }

  /** Drops the requests that have timed out. */
  public void forgetDone() {
    if (!held.isEmpty()) {
      held.removeIf(ClientRequest::isDone);
      heldBytes = held.stream().mapToLong(request -> request.command().length).sum();
    }
  }

  /** Ends the transfer because a new leader is known, and returns the held requests. */
  public List<ClientRequest> succeeded(NodeId leader, long term) {
    return end(new TransferOutcome.Transferred(leader, term));
  }

  /** Ends the transfer with this member as the leader, and returns the held requests. */
  public List<ClientRequest> aborted(String reason) {
    return end(new TransferOutcome.Aborted(reason));
  }

  /** Ends the transfer without a known leader, and refuses the held requests. */
  public void failed(String reason, Outcome refusal) {
    end(new TransferOutcome.Aborted(reason)).forEach(request -> request.complete(refusal));
  }

  private List<ClientRequest> end(TransferOutcome outcome) {
    List<ClientRequest> waiting = held;
    Consumer<TransferOutcome> callback = replyTo;
    held = new ArrayList<>();
    heldBytes = 0;
    open = false;
    replyTo = null;
    if (callback != null) {
      callback.accept(outcome);
    }
    return waiting;
  }
}

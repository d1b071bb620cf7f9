package io.pekkoraft.server.http;

import io.pekkoraft.server.http.limits.MemoryBudget;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Charges the {@link MemoryBudget} for the bytes that Pekko's parser buffers for one connection.
 * The parser buffers a request's headers, or a chunk of its body, until that part is complete. The
 * buffer can grow to 1 MiB per connection.
 */
final class UnparsedInput extends GraphStage<FlowShape<SslTlsInbound, SslTlsInbound>> {
  /**
   * Each byte is charged twice, because the parser holds both the raw bytes and their parsed form.
   */
  private static final int COPIES = 2;

  private final Inlet<SslTlsInbound> in = Inlet.create("UnparsedInput.in");
  private final Outlet<SslTlsInbound> out = Outlet.create("UnparsedInput.out");
  private final FlowShape<SslTlsInbound, SslTlsInbound> shape = FlowShape.of(in, out);
  private final NodeLimits limits;
  private final MemoryBudget.Lease lease;
  private final AtomicLong unparsed = new AtomicLong();
  private final Runnable drop;
  private volatile boolean isParserGone;

  /**
   * @param drop closes the connection
   */
  UnparsedInput(NodeLimits limits, Runnable drop) {
    this.limits = limits;
    this.lease = limits.budget().lease();
    this.drop = drop;
    lease.dropWhenSlow(drop);
  }

  /**
   * Must be called for each request that the parser emits. Returns a wrapper that the caller must
   * use in place of the request. The wrapper notifies this stage whenever the parser emits a part
   * of the body.
   */
  HttpRequest parsed(HttpRequest request) {
    handedOn();
    RequestEntity entity = request.entity();
    if (entity instanceof HttpEntity.Strict) {
      return request;
    }
    Source<ByteString, ?> data =
        entity
            .getDataBytes()
            .map(bytes -> {
              handedOn();
              return bytes;
            });
    OptionalLong length = entity.getContentLengthOption();
    return request
        .withEntity(
            length.isPresent()
                ? HttpEntities.create(entity.getContentType(), length.getAsLong(), data)
                : HttpEntities.create(entity.getContentType(), data))
        .addAttribute(RequestMemory.INPUT_LEASE, lease);
  }

  /**
   * Releases the memory reserved in the budget when the last response has been sent. Pekko still
   * reads from the connection for a while after that, but it discards the input instead of
   * buffering it.
   */
  void parserEnded() {
    isParserGone = true;
    lease.close();
  }

  private void handedOn() {
    if (COPIES * unparsed.getAndSet(0) > MemoryBudget.FREE_BYTES) {
      lease.resize(0);
    }
  }

  @Override
  public FlowShape<SslTlsInbound, SslTlsInbound> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              SslTlsInbound next = grab(in);
              if (next instanceof SessionBytes received) {
                unparsed.addAndGet(received.bytes().size());
              }
              push(out, next);
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void
                onPull() { // the parser asks for more input, so it still holds the unparsed bytes
              long bytes = COPIES * unparsed.get();
              if (bytes <= MemoryBudget.FREE_BYTES || lease.resize(bytes) || isParserGone) {
                pull(in);
              } else {
                limits.refuse(Usage.Resource.BUFFERS);
                drop.run();
              }
            }
          });
    }

    @Override
    public void postStop() {
      lease.close();
    }
  }
}

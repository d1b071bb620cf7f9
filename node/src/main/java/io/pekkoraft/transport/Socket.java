package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.pekkoraft.transport.tls.Tls;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection that carries frames with a four-byte length prefix. Small messages sent in the
 * same turn of the event loop share a frame; a message is never delayed to fill a batch. Used only
 * on the channel's event loop.
 */
final class Socket extends SimpleChannelInboundHandler<ByteBuf> implements Connection {
  /**
   * The minimum size of the read buffer. It is large, so that a read rarely fills the buffer. That
   * saves system calls: after a read that fills the buffer, Netty makes another read, which usually
   * finds nothing.
   */
  private static final int SMALLEST_READ_BYTES = 32 << 10;

  /**
   * The maximum size of the read buffer. It is large, because a frame that arrives in one read need
   * not be copied.
   */
  private static final int LARGEST_READ_BYTES = 512 << 10;

  private final Channel channel;
  private final Listener listener;
  private final FrameReader reader = new FrameReader(this::received);
  private final boolean usesTls;
  private Tls.@Nullable End tlsHandler;
  private @Nullable MessageBatch batch;
  private boolean flushing;
  private boolean closed;

  /**
   * @param usesTls true if a {@link Tls} handler is, or will be, ahead of this one in the pipeline
   * @param listen creates the listener for this connection
   */
  Socket(Channel channel, boolean usesTls, Function<Connection, Listener> listen) {
    this.channel = channel;
    this.usesTls = usesTls;
    this.listener = listen.apply(this);
    channel
        .config()
        .setRecvByteBufAllocator(
            new AdaptiveRecvByteBufAllocator(
                SMALLEST_READ_BYTES, SMALLEST_READ_BYTES, LARGEST_READ_BYTES));
    channel.pipeline().addLast(this);
  }

  @Override
  public void send(byte[]... frame) {
    ByteBuf buffer = begin(Frames.length(frame));
    for (byte[] part : frame) {
      buffer.writeBytes(part);
    }
    send(buffer);
  }

  @Override
  public void send(OutgoingMessage outgoing) {
    if (outgoing.length() <= MessageBatch.MAX_MESSAGE_BYTES) {
      addToBatch(outgoing);
      return;
    }
    ByteBuf buffer = begin(outgoing.length());
    buffer.writeBytes(outgoing.head());
    outgoing.body().forEach(buffer::writeBytes);
    send(buffer);
  }

  private void addToBatch(OutgoingMessage outgoing) {
    if (batch == null) {
      batch = new MessageBatch(channel.alloc());
    }
    batch.add(outgoing);
    if (batch.isFull()) {
      writeBatch();
    }
    flushSoon();
  }

  private void writeBatch() {
    if (batch != null) {
      ByteBuf frame = batch.finish();
      batch = null;
      ChannelFuture unused = channel.write(frame, channel.voidPromise());
    }
  }

  private ByteBuf begin(int length) {
    return channel.alloc().directBuffer(FrameReader.LENGTH_BYTES + length).writeInt(length);
  }

  private void send(ByteBuf buffer) {
    writeBatch();
    ChannelFuture unused = channel.write(buffer, channel.voidPromise());
    flushSoon();
  }

  private void flushSoon() {
    if (!flushing) {
      flushing = true;
      channel.eventLoop().execute(this::flush); // later messages share this flush
    }
  }

  private void flush() {
    flushing = false;
    writeBatch();
    channel.flush();
  }

  @Override
  public long waitingBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer();
    return waiting == null ? 0 : waiting.totalPendingWriteBytes();
  }

  @Override
  public void close() {
    closed = true;
    writeBatch();
    channel.flush();
    ChannelFuture unused = channel.close();
  }

  void failToConnect(Throwable cause) {
    if (!closed
        && cause instanceof ConnectException
        && !(cause instanceof ConnectTimeoutException)) {
      listener.refused();
    }
    fail(String.valueOf(cause.getMessage()));
  }

  /** Closes the connection and reports the reason to the listener. */
  void fail(String reason) {
    if (!closed) {
      closed = true;
      listener.closed(reason);
      ChannelFuture unused = channel.close();
    }
  }

  @Override
  public @Nullable String objection(String process) {
    return tlsHandler == null ? null : tlsHandler.objection(process);
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    listener.answered();
    if (!usesTls) {
      listener.opened();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent agreed) {
      Tls.End end = context.pipeline().get(Tls.End.class);
      Throwable refusal = agreed.isSuccess() ? end.refusal() : agreed.cause();
      if (refusal == null) {
        tlsHandler = end;
        listener.opened();
      } else {
        end.logHandshakeFailure(refusal);
        fail("no TLS: " + refusal.getMessage());
      }
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
    reader.read(bytes);
    if (!closed && reader.isWithinFrame()) {
      listener.arriving();
    }
  }

  private void received(ByteBuffer frame) {
    if (!closed) {
      listener.received(frame);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail("closed by the other end");
  }

  /** Handles a network error or a protocol violation by the peer. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(String.valueOf(cause.getMessage()));
  }
}

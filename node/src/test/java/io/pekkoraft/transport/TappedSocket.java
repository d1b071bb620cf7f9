package io.pekkoraft.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A real {@link Socket} without a network. The frames that it writes go to the test, and it
 * receives nothing.
 */
final class TappedSocket {
  final Socket socket;
  private final EmbeddedChannel channel;

  TappedSocket(Consumer<ByteBuffer> frames) {
    FrameReader reader = new FrameReader(frames);
    channel =
        new EmbeddedChannel(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void write(
                  ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
                reader.read((ByteBuf) bytes);
                ((ByteBuf) bytes).release();
              }
            });
    socket = new Socket(channel, false, connection -> new NoOpListener());
  }

  /** Ends an iteration of the event loop, so that the socket writes its batch. */
  void endTurn() {
    channel.runPendingTasks();
  }

  private static final class NoOpListener implements Connection.Listener {
    @Override
    public void opened() {}

    @Override
    public void arriving() {}

    @Override
    public void received(ByteBuffer frame) {}

    @Override
    public void closed(String reason) {}
  }
}

package io.pekkoraft.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.ScheduledFuture;
import io.pekkoraft.transport.dns.HostResolver;
import io.pekkoraft.transport.tls.Tls;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link Connections} by TCP, on one event loop. */
public final class Sockets implements Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);

  private final EventLoop loop;
  private final Executor blocking;
  private final @Nullable Tls tls;
  private final int patienceMillis;
  private final HostResolver names;

  /**
   * @param blocking where names are looked up
   * @param names leads to the others
   * @param tls protects all connections; null if nothing does
   * @param patienceNanos how long connecting may take
   */
  public Sockets(
      EventLoop loop,
      Executor blocking,
      HostResolver names,
      @Nullable Tls tls,
      long patienceNanos) {
    this.loop = loop;
    this.blocking = blocking;
    this.tls = tls;
    this.patienceMillis = (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(patienceNanos));
    this.names = names;
  }

  /**
   * Takes connections of others.
   *
   * @param bound where they arrive; closed with what is returned
   * @param listen called for each: who hears of it
   */
  Channel listen(ServerSocketChannel bound, Function<Connection, Connection.Listener> listen) {
    return new ServerBootstrap()
        .group(loop)
        .channelFactory(() -> new NioServerSocketChannel(bound))
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                if (tls == null) {
                  new Socket(channel, false, listen);
                } else {
                  channel.config().setAutoRead(false);
                  blocking.execute(() -> protect(channel, tls, listen));
                }
              }
            })
        .register()
        .channel();
  }

  private void protect(Channel channel, Tls tls, Function<Connection, Connection.Listener> listen) {
    InetSocketAddress here = (InetSocketAddress) channel.localAddress();
    Tls.End end;
    try {
      end = tls.server(here.getHostString(), here.getPort());
    } catch (RuntimeException unfit) {
      LOG.warn("a connection is refused, as it cannot be protected: {}", unfit.toString());
      ChannelFuture unused = channel.close();
      return;
    }
    loop.execute(
        () -> {
          channel.pipeline().addLast(end);
          new Socket(channel, true, listen);
          channel.config().setAutoRead(true);
        });
  }

  @Override
  public Connection connect(String host, int port, Connection.Listener listener) {
    NioSocketChannel channel = new NioSocketChannel();
    channel.config().setTcpNoDelay(true).setConnectTimeoutMillis(patienceMillis);
    Socket socket = new Socket(channel, tls != null, connection -> listener);
    ChannelFuture unused = loop.register(channel);
    blocking.execute(() -> lookUpAndConnect(host, port, channel, socket));
    return socket;
  }

  private void lookUpAndConnect(String host, int port, Channel channel, Socket socket) {
    InetSocketAddress address;
    try {
      address = new InetSocketAddress(names.lookUp(host), port);
    } catch (java.net.UnknownHostException unknown) {
      loop.execute(() -> socket.fail("no address is known of " + host));
      return;
    }
    if (tls != null) {
      try {
        channel.pipeline().addFirst(tls.client(host, port));
      } catch (RuntimeException unfit) {
        loop.execute(() -> socket.fail("no TLS: " + unfit));
        return;
      }
    }
    ChannelFuture unused =
        channel
            .connect(address)
            .addListener(
                done -> {
                  if (!done.isSuccess()) {
                    socket.failToConnect(done.cause());
                  }
                });
  }

  @Override
  public boolean isHere() {
    return loop.inEventLoop();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void every(long intervalNanos, Runnable task) {
    ScheduledFuture<?> unused =
        loop.scheduleWithFixedDelay(task, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
  }
}

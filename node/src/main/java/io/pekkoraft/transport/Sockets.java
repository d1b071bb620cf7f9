package io.pekkoraft.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Connections} with TCP sockets on one event loop. */
public final class Sockets implements Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Sockets.class);

  private final EventLoop loop;
  private final Executor blocking;
  private final @Nullable Tls tls;
  private final int connectTimeoutMillis;
  private final HostResolver names;

  /**
   * @param blocking the executor for DNS lookups and TLS setup
   * @param names resolves host names
   * @param tls null if TLS is disabled
   * @param connectTimeoutNanos the connect timeout
   */
  public Sockets(
      EventLoop loop,
      Executor blocking,
      HostResolver names,
      @Nullable Tls tls,
      long connectTimeoutNanos) {
    this.loop = loop;
    this.blocking = blocking;
    this.tls = tls;
    this.connectTimeoutMillis =
        (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(connectTimeoutNanos));
    this.names = names;
  }

  /**
   * Accepts incoming connections.
   *
   * @param bound the server socket, which is closed when the returned channel is closed
   * @param listen creates the listener for each connection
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
                  blocking.execute(() -> addTls(channel, tls, listen));
                }
              }
            })
        .register()
        .channel();
  }

  private void addTls(Channel channel, Tls tls, Function<Connection, Connection.Listener> listen) {
    InetSocketAddress here = (InetSocketAddress) channel.localAddress();
    ChannelHandler end;
    try {
      end = tls.server(here.getHostString(), here.getPort());
    } catch (RuntimeException failure) {
      LOG.warn("rejected a connection because TLS could not be set up: {}", failure.toString());
      ChannelFuture unused = channel.close();
      return;
    }
    loop.execute(() -> {
      channel.pipeline().addLast(end);
      new Socket(channel, true, listen);
      channel.config().setAutoRead(true);
    });
  }

  @Override
  public Connection connect(String host, int port, Connection.Listener listener) {
    NioSocketChannel channel = new NioSocketChannel();
    channel.config().setTcpNoDelay(true).setConnectTimeoutMillis(connectTimeoutMillis);
    Socket socket =
        new Socket(channel, tls != null && !tls.sendsPlainText(), connection -> listener);
    ChannelFuture unused = loop.register(channel);
    blocking.execute(() -> lookUpAndConnect(host, port, channel, socket));
    return socket;
  }

  private void lookUpAndConnect(String host, int port, Channel channel, Socket socket) {
    InetSocketAddress address;
    try {
      address = new InetSocketAddress(names.lookUp(host), port);
    } catch (java.net.UnknownHostException unknown) {
      loop.execute(() -> socket.fail("cannot resolve the host " + host));
      return;
    }
    if (tls != null && !tls.sendsPlainText()) {
      try {
        channel.pipeline().addFirst(tls.client(host, port));
      } catch (RuntimeException failure) {
        loop.execute(() -> socket.fail("no TLS: " + failure));
        return;
      }
    }
    ChannelFuture unused =
        channel
            .connect(address)
            .addListener(done -> {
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
    try {
      loop.execute(task);
    } catch (RejectedExecutionException terminated) {
      // The loop has closed all sockets. A message is lost, as it is on any closed connection.
    }
  }

  @Override
  public void every(long intervalNanos, Runnable task) {
    ScheduledFuture<?> unused =
        loop.scheduleWithFixedDelay(task, intervalNanos, intervalNanos, TimeUnit.NANOSECONDS);
  }
}

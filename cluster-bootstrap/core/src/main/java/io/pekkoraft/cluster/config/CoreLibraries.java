package io.pekkoraft.cluster.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/** Checks the versions of the libraries that the extension itself uses. */
public final class CoreLibraries {
  private static final Library SLF4J =
      new Library(
          "org.slf4j:slf4j-api",
          "2.0.0",
          "org.slf4j.Logger",
          "org.slf4j.spi.LoggingEventBuilder",
          null);

  private static final Library NETTY =
      new Library(
          "Netty",
          "4.1.65",
          "io.netty.resolver.NameResolver",
          "io.netty.resolver.HostsFileEntriesProvider",
          null);

  /**
   * One class from each Netty module that pekko-raft uses, and from each module that calls Netty's
   * native code.
   */
  private static final List<Map.Entry<String, String>> NETTY_MODULES =
      List.of(
          Map.entry("netty-common", "io.netty.util.NetUtil"),
          Map.entry("netty-buffer", "io.netty.buffer.ByteBuf"),
          Map.entry("netty-resolver", "io.netty.resolver.NameResolver"),
          Map.entry("netty-transport", "io.netty.channel.Channel"),
          Map.entry("netty-codec", "io.netty.handler.codec.ByteToMessageDecoder"),
          Map.entry("netty-handler", "io.netty.handler.ssl.SslHandler"),
          Map.entry("netty-transport-native-unix-common", "io.netty.channel.unix.UnixChannel"),
          Map.entry("netty-transport-classes-epoll", "io.netty.channel.epoll.Epoll"),
          Map.entry("netty-transport-classes-kqueue", "io.netty.channel.kqueue.KQueue"));

  private CoreLibraries() {}

  /**
   * @throws io.pekkoraft.cluster.OperatorException if this process cannot work with a library
   */
  public static void check(boolean isMember, ClassLoader loader) {
    if (isMember) {
      SLF4J.require("a member", loader);
    } else {
      SLF4J.recommend("Logging the failures of a client", loader);
    }
    NETTY.recommend("A direct connection to a host name", loader);
    warnOfMixedNetty(loader);
  }

  /**
   * Warns if Netty's modules have different versions, because the modules call each other's
   * internals. Many combinations of versions work, so a mixture is not an error.
   */
  private static void warnOfMixedNetty(ClassLoader loader) {
    Map<String, String> versions = new TreeMap<>();
    for (Map.Entry<String, String> module : NETTY_MODULES) {
      Library.find(module.getValue(), loader)
          .map(type -> type.getPackage().getImplementationVersion())
          .ifPresent(version -> versions.put(module.getKey(), version));
    }
    if (versions.values().stream().distinct().count() > 1) {
      LoggerFactory.getLogger(Library.class)
          .warn(
              "Netty's modules have different versions, so connections of this library or of"
                  + " other libraries may fail: {}. Import pekko-raft-bom or netty-bom. See \"Other"
                  + " libraries\" in docs/setup.md.",
              versions);
    }
  }
}

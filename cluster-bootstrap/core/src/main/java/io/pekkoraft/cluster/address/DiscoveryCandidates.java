package io.pekkoraft.cluster.address;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;

/** Supplies the addresses that Pekko Discovery finds for a service. Requires pekko-discovery. */
public final class DiscoveryCandidates implements Candidates {
  private final ServiceDiscovery discovery;
  private final Lookup lookup;
  private final Duration timeout;
  private final String prefix;
  private final int ownPort;

  /**
   * @param method the discovery method; empty for the application's default
   * @param portName the name of the port to look up; empty for none
   * @param protocol the protocol to look up; empty for none
   * @param own the address of this actor system. It supplies the scheme and system name of the
   *     results, and the port if discovery returns none
   */
  public DiscoveryCandidates(
      ActorSystem<?> system,
      String method,
      String serviceName,
      String portName,
      String protocol,
      Duration timeout,
      String own) {
    Discovery extension = Discovery.get(system);
    discovery = method.isEmpty() ? extension.discovery() : extension.loadServiceDiscovery(method);
    Lookup service = Lookup.create(serviceName);
    Lookup named = portName.isEmpty() ? service : service.withPortName(portName);
    lookup = protocol.isEmpty() ? named : named.withProtocol(protocol);
    this.timeout = timeout;
    prefix = own.substring(0, own.indexOf('@') + 1);
    ownPort = Integer.parseInt(own.substring(own.lastIndexOf(':') + 1));
  }

  @Override
  public CompletionStage<Set<String>> look() {
    // A discovery method may throw, which must not stop the actor that asks.
    return CompletableFuture.completedFuture(lookup)
        .thenCompose(service -> discovery.lookup(service, timeout))
        .thenApply(resolved ->
            resolved.getAddresses().stream()
                .map(target -> address(target.host(), port(target)))
                .collect(Collectors.toSet()));
  }

  /** The cast is needed because Java sees Scala's optional Int as an Object. */
  private int port(ServiceDiscovery.ResolvedTarget target) {
    return target.getPort().map(Integer.class::cast).orElse(ownPort);
  }

  private String address(String host, int port) {
    boolean bare = host.contains(":") && !host.startsWith("[");
    return prefix + (bare ? "[" + host + "]" : host) + ":" + port;
  }
}

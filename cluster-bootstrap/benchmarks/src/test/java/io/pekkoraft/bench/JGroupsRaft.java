package io.pekkoraft.bench;

import io.pekkoraft.testing.Waiting;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** Three members of jgroups-raft in this process. */
final class JGroupsRaft {
  private static final List<String> NAMES = List.of("n0", "n1", "n2");

  /** With the default of 1 MB, jgroups-raft would spend the benchmark writing snapshots. */
  private static final long MAX_LOG_BYTES = 1L << 30;

  private final List<RaftHandle> members = new ArrayList<>();

  /** Applies a command to the state of one member, and returns the reply if it is wanted. */
  interface Handler {
    byte[] apply(byte[] command, int offset, int length, boolean wantsResult) throws IOException;
  }

  /** Its snapshots are empty, because no member of a benchmark restarts. */
  private record Machine(Handler handler) implements StateMachine {
    @Override
    public byte[] apply(byte[] command, int offset, int length, boolean wantsResult)
        throws IOException {
      return handler.apply(command, offset, length, wantsResult);
    }

    @Override
    public void readContentFrom(DataInput in) {}

    @Override
    public void writeContentTo(DataOutput out) {}
  }

  JGroupsRaft(Path directory, Supplier<Handler> handlers) throws Exception {
    Files.createDirectories(directory);
    List<InetSocketAddress> addresses =
        Member.freePorts().stream()
            .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .toList();
    for (int i = 0; i < NAMES.size(); i++) {
      RAFT raft =
          new RAFT()
              .members(NAMES)
              .raftId(NAMES.get(i))
              .logClass(FileBasedLog.class.getName())
              .logDir(directory.toString())
              .maxLogSize(MAX_LOG_BYTES)
              .logUseFsync(true);
      JChannel channel = channel(addresses.get(i), addresses, raft).name(NAMES.get(i));
      members.add(new RaftHandle(channel, new Machine(handlers.get())));
      // The diagnostics handler would listen on a multicast address.
      channel.getProtocolStack().getTransport().getDiagnosticsHandler().setEnabled(false);
      channel.connect("benchmark");
      if (!raft.log().useFsync()) {
        throw new IllegalStateException("jgroups-raft does not flush its log");
      }
    }
  }

  private static JChannel channel(InetSocketAddress own, List<InetSocketAddress> all, RAFT raft)
      throws Exception {
    TCP tcp = new TCP();
    tcp.setBindAddress(own.getAddress()).setBindPort(own.getPort()).setPortRange(0);
    tcp.tcpNodelay(true);
    TCPPING discovery = new TCPPING();
    discovery.initialHosts(all).setPortRange(0);
    return new JChannel(
        tcp,
        discovery,
        new MERGE3(),
        new FD_ALL3(),
        new VERIFY_SUSPECT2(),
        new NAKACK2().useMcastXmit(false),
        new UNICAST3(),
        new STABLE(),
        new NO_DUPES(),
        new GMS().printLocalAddress(false),
        new UFC(),
        new MFC(),
        new FRAG4(),
        new ELECTION(),
        raft,
        new REDIRECT());
  }

  /** Returns a function that proposes a command at the present leader. */
  Function<byte[], CompletionStage<byte[]>> leader() {
    RaftHandle leader =
        Waiting.await("a leader")
            .until(
                () -> members.stream().filter(RaftHandle::isLeader).findFirst(),
                Optional::isPresent)
            .orElseThrow();
    return command -> write(leader, command);
  }

  private static CompletionStage<byte[]> write(RaftHandle leader, byte[] command) {
    try {
      return leader.setAsync(command, 0, command.length);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}

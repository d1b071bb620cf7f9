package io.pekkoraft.bench;

import io.pekkoraft.testing.Waiting;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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

/**
 * Three members of jgroups-raft in this process, which count their commands like {@link Counter}.
 */
final class JGroupsRaft {
  private static final List<String> NAMES = List.of("n0", "n1", "n2");

  /** With the default of 1 MB, jgroups-raft would spend the benchmark writing snapshots. */
  private static final long MAX_LOG_BYTES = 1L << 30;

  private final List<RaftHandle> members = new ArrayList<>();

  private static final class Count implements StateMachine {
    private long count;

    @Override
    public byte[] apply(byte[] command, int offset, int length, boolean wantsResult) {
      count++;
      return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
      count = in.readLong();
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
      out.writeLong(count);
    }
  }

  JGroupsRaft(Path directory) throws Exception {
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
      members.add(new RaftHandle(channel, new Count()));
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

  LoadResult run(Load load) throws InterruptedException {
    RaftHandle leader =
        Waiting.await("a leader")
            .until(
                () -> members.stream().filter(RaftHandle::isLeader).findFirst(),
                Optional::isPresent)
            .orElseThrow();
    return ClosedLoop.run(command -> write(leader, command), load);
  }

  private static CompletionStage<byte[]> write(RaftHandle leader, byte[] command) {
    try {
      return leader.setAsync(command, 0, command.length);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}

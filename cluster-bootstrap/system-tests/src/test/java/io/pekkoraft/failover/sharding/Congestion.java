package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Delays all outgoing packets of some nodes without dropping any. It rate-limits each node's link
 * and keeps the link's queue filled, which works on a kernel without netem. Needs python3.
 *
 * @param delay the time that a packet waits in the queue
 * @param rise the time over which the delay grows to its full value; a sudden delay causes an
 *     election
 */
record Congestion(Duration delay, Duration rise) {
  private static final String FILL =
      """
      import array, fcntl, os, socket, sys, termios, time
      host = sys.argv[1]
      delay, rise, length = (int(millis) / 1000 for millis in sys.argv[2:])
      assert os.system('tc qdisc add dev eth0 root tbf rate 8mbit burst 3k limit 20m') == 0
      try:
          filler = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
          filler.setsockopt(socket.SOL_SOCKET, 32, 1 << 24)  # SO_SNDBUFFORCE
          queued = array.array('i', [0])
          began = time.monotonic()
          while (passed := time.monotonic() - began) < length:
              wanted = delay * passed / rise if passed < rise else delay
              fcntl.ioctl(filler, termios.TIOCOUTQ, queued)
              # The kernel charges 2,304 bytes for a packet that takes 1.442 ms.
              for _ in range(int(wanted / 0.001442) - queued[0] // 2304):
                  filler.sendto(bytes(1400), (host, 9))
              time.sleep(0.02)
          time.sleep(1 + delay)
      finally:
          os.system('tc qdisc del dev eth0 root')
      """;

  /**
   * Congests the nodes' links for the given time, and returns when their queues are empty again.
   */
  void play(Namespaces network, List<String> nodes, Duration length) {
    List<RunningProgram> fillers = new ArrayList<>();
    try {
      for (String node : nodes) {
        fillers.add(
            Program.of("python3", "-c", FILL, Namespaces.RESOURCE_HOST)
                .with(delay.toMillis(), rise.toMillis(), length.toMillis())
                .under(Objects.requireNonNull(network.around().get(node)))
                .start());
      }
      for (RunningProgram filler : fillers) {
        assertThat(filler.awaitEnd(length.plus(Waiting.PATIENCE))).as(filler::output).isZero();
      }
    } finally {
      fillers.forEach(RunningProgram::close);
    }
  }
}

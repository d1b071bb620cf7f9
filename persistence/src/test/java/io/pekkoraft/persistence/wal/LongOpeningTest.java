package io.pekkoraft.persistence.wal;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.TracedStorage;
import io.pekkoraft.persistence.wal.store.SteppedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.Duration;
import scala.concurrent.duration.FiniteDuration;

/** Tests a write-ahead log that takes an hour of virtual time to open. */
class LongOpeningTest {
  private static final FiniteDuration TWENTY_MINUTES = Duration.create(20, TimeUnit.MINUTES);

  /** Opens an empty log that is slow to read. */
  public static final class SlowProvider implements StorageProvider {
    static final CountDownLatch IS_READ = new CountDownLatch(1);
    static final CountDownLatch RESUME = new CountDownLatch(1);

    @Override
    public Storage open(Path directory) throws IOException {
      TracedStorage used = TracedStorage.empty();
      SteppedStore.open(used.provider()).store().close();
      AtomicInteger reads = new AtomicInteger();
      return TracedStorage.of(used.content())
          .with((call, number) -> {
            // Block the second read call, which is for a segment of the log. The first call is
            // for the file named "store".
            if (call == TracedStorage.Call.READ && reads.incrementAndGet() == 2) {
              IS_READ.countDown();
              await(RESUME);
            }
            return TracedStorage.Fate.DONE;
          });
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  private static final class Keeper extends AbstractPersistentActor {
    private final ActorRef probe;

    Keeper(ActorRef probe) {
      this.probe = probe;
    }

    @Override
    public String persistenceId() {
      return "a";
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(RecoveryCompleted.class, done -> probe.tell("recovered", self()))
          .build();
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.Option<Object> event) {
      probe.tell(cause, self());
    }
  }

  @Test
  void recovery_waits_for_a_slow_open_and_progress_is_logged() throws InterruptedException {
    BlockingQueue<String> reports = new LinkedBlockingQueue<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            reports.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger(WalStores.class);
    logger.addAppender(appender);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    ActorSystem system =
        ActorSystem.create(
            "slow",
            ConfigFactory.parseString(
                    """
                    pekko.scheduler.implementation = %s
                    pekko.persistence.journal.plugin = "pekko-raft.persistence.journal"
                    pekko.persistence.snapshot-store.plugin = "pekko.persistence.no-snapshot-store"
                    pekko-raft.persistence.journal.directory = /slow
                    pekko-raft.persistence.journal.storage-provider = "%s"
                    """
                        .formatted(
                            ExplicitlyTriggeredScheduler.class.getName(),
                            SlowProvider.class.getName()))
                .withFallback(ConfigFactory.load()));
    try {
      TestKit probe = new TestKit(system);
      system.actorOf(Props.create(Keeper.class, () -> new Keeper(probe.getRef())));
      await(SlowProvider.IS_READ);
      for (int i = 0; i < 3; i++) {
        ((ExplicitlyTriggeredScheduler) system.scheduler()).timePasses(TWENTY_MINUTES);
      }
      assertThat(reports)
          .hasSize(360)
          .allMatch(report ->
              report.startsWith("Write-ahead log [/slow] is still being opened, after ")
                  && report.contains("file 1 of 1 is being verified"));
      SlowProvider.RESUME.countDown();
      probe.expectMsgEquals("recovered");
    } finally {
      SlowProvider.RESUME.countDown();
      logger.detachAppender(appender);
      logger.setAdditive(true);
      logger.setLevel(null);
      TestKit.shutdownActorSystem(system);
    }
  }
}

package scheduler;

import io.pekkoraft.testkit.Compatibility;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CompatibilityTest {
  @Test
  void this_build_can_replace_the_earlier_ones() {
    // The check applies one example in each second from 1970 on, so the second has this token.
    var claim = new Jobs.Claim("mail", 2_000_000);
    var daily = new Jobs.Daily("backup", LocalTime.of(3, 0));
    var examples =
        List.of(
            new Jobs.Submit("mail"),
            new Jobs.Take(),
            new Jobs.Take(), // finds no job
            new Jobs.Renew(claim),
            new Jobs.Finish(claim),
            new Jobs.Finish(claim), // comes too late
            daily,
            new Jobs.Due(daily),
            new Jobs.Take(),
            new Jobs.Expire("backup"));
    Jobs jobs = new Jobs((report, id) -> CompletableFuture.completedFuture(id));
    Compatibility.check(jobs, examples, Path.of("src/test/resources/jobs.txt"));
  }
}

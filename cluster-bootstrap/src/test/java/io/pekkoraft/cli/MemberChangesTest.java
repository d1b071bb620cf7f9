package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.server.members.Reply;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What {@code bin/raft remove} says last, by the answers that it has got. */
class MemberChangesTest {
  private static final Reply REFUSED = Reply.notDone("NoLiveMajority", Reply.NOT_DONE, "too few");
  private static final Reply UNKNOWN = Reply.notDone("Indeterminate", Reply.MAY_BE_DONE, "late");

  private static String lastLineAfter(Reply... answers) throws InterruptedException {
    Iterator<Reply> next = List.of(answers).iterator();
    GroupNode node =
        (GroupNode)
            Proxy.newProxyInstance(
                GroupNode.class.getClassLoader(),
                new Class<?>[] {GroupNode.class},
                (self, method, arguments) ->
                    method.getName().equals("remove")
                        ? Optional.of(next.next())
                        : Optional.empty());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    AskedGroup group = new AskedGroup(Map.of("a", node), false);
    assertThat(new MemberChanges(new Console(out), group, end).remove("c"))
        .isEqualTo(RaftTool.REFUSED);
    return out.toString(UTF_8).lines().reduce("", (earlier, later) -> later);
  }

  @Test
  void a_refusal_is_not_done() throws InterruptedException {
    assertThat(lastLineAfter(REFUSED)).isEqualTo("not done: too few");
  }

  @Test
  void a_refusal_after_an_attempt_that_may_take_effect_is_unknown() throws InterruptedException {
    assertThat(lastLineAfter(UNKNOWN, REFUSED))
        .isEqualTo("outcome unknown (see raft members): too few");
  }
}

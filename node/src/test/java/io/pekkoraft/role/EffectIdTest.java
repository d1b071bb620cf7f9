package io.pekkoraft.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which ids effects have, in a log that goes through several epochs. */
class EffectIdTest {

  private final Applier.Machine mailer =
      new Witness() {
        @Override
        public byte[] apply(CommandContext context, LogEntry command) {
          context.effect(new byte[0]);
          return new byte[0];
        }
      };

  private ProtocolState state = new ProtocolState();
  private long index;
  private long term = 1;

  private void append(SessionRequest request) {
    byte[] payload = SessionEntry.toPayload(request.toBytes(), 1);
    state.apply(
        LogEntry.following(0, ++index, term, LogEntry.Kind.SESSION, payload), false, mailer);
  }

  private void mail() {
    append(new SessionRequest.Timed(new byte[0]));
  }

  private void restoreSnapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.write(out);
    state = SessionSnapshot.read(new ByteArrayInputStream(out.toByteArray())).own();
  }

  private List<String> ids() {
    return state.effects().waiting().stream().map(Effect::id).toList();
  }

  @Test
  void an_effect_that_may_have_been_carried_out_keeps_its_id_when_the_epoch_is_named() {
    mail();
    mail();
    append(new SessionRequest.NameEpoch(2, 0xa));
    mail();
    assertThat(ids()).containsExactly("1-0", "a-2-0", "a-4-0");

    append(new SessionRequest.EffectDone(2, 0));
    assertThat(ids()).containsExactly("1-0", "a-4-0");
  }

  @Test
  void after_a_restore_waiting_effects_keep_their_ids_and_no_new_one_has_the_old_epoch()
      throws IOException {
    append(new SessionRequest.NameEpoch(1, 0xa));
    restoreSnapshot();
    term = 2;
    mail();
    restoreSnapshot();

    term = GroupIdentity.TERMS + 1;
    mail();
    assertThat(ids()).containsExactly("a-2-0", "3-0");
    append(new SessionRequest.NameEpoch(3, 0xb));
    mail();
    restoreSnapshot();

    assertThat(ids()).containsExactly("a-2-0", "b-3-0", "b-5-0");
  }
}

package io.pekkoraft.machine;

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
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the ids of effects in a log that spans several epochs. */
class EffectIdTest {

  private final MachineAdapter mailer =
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
        LogEntry.following(0, ++index, term, LogEntry.Kind.SESSION, payload), Set.of(), mailer);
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
    return state.effects().waiting().stream().map(one -> one.effect.id()).toList();
  }

  private static String id(long epoch, long term, long index) {
    return new Effect(index, 0, new byte[0], new NamedEpoch(epoch, term).origin(term)).id();
  }

  private String idOfSecondEntryIn(long entryTerm) {
    state = new ProtocolState();
    index = 0;
    term = 1;
    append(new SessionRequest.NameEpoch(1, 0xa));
    term = entryTerm;
    mail();
    return ids().get(0);
  }

  /**
   * A recovery commits the whole log of a surviving member, including entries that a later leader
   * had overwritten. So the effects of two different entries at the same index may both be carried
   * out, one before and one after the recovery.
   */
  @Test
  void effects_at_the_same_index_have_different_ids_if_their_terms_differ() {
    assertThat(idOfSecondEntryIn(1)).isNotEqualTo(idOfSecondEntryIn(2));
  }

  @Test
  void an_effect_that_may_have_run_keeps_its_id_when_the_log_records_the_epoch() {
    mail();
    mail();
    append(new SessionRequest.NameEpoch(2, 0xa));
    mail();
    assertThat(ids()).containsExactly("1-0", id(0xa, 1, 2), id(0xa, 1, 4));

    append(new SessionRequest.EffectDone(2, 0));
    assertThat(ids()).containsExactly("1-0", id(0xa, 1, 4));
  }

  @Test
  void after_a_restore_pending_effects_keep_their_ids_and_new_effects_use_the_new_epoch()
      throws IOException {
    append(new SessionRequest.NameEpoch(1, 0xa));
    restoreSnapshot();
    term = 2;
    mail();
    restoreSnapshot();

    term = GroupIdentity.TERMS + 1;
    mail();
    assertThat(ids()).containsExactly(id(0xa, 2, 2), "3-0");
    append(new SessionRequest.NameEpoch(3, 0xb));
    mail();
    restoreSnapshot();

    assertThat(ids()).containsExactly(id(0xa, 2, 2), id(0xb, term, 3), id(0xb, term, 5));
  }
}

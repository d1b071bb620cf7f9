package io.pekkoraft.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RefusalTest {
  @Test
  void an_ended_session_is_recognized_from_the_message_that_earlier_releases_send() {
    Outcome released =
        new Outcome.Rejected(
            "session 7 is over: it was closed, or not used for its time to live; open another");

    assertThat(Refusal.of(released)).isEqualTo(Refusal.SESSION_ENDED);
  }

  @Test
  void each_cause_is_decoded_from_its_outcome() {
    assertThat(Refusal.of(Refusal.sessionEnded("it is over"))).isEqualTo(Refusal.SESSION_ENDED);
    assertThat(Refusal.of(Refusal.otherEpoch(-1))).isEqualTo(Refusal.OTHER_EPOCH);
    assertThat(Refusal.of(Refusal.MEMBER_IS_STOPPING)).isEqualTo(Refusal.MEMBER_STOPPED);
    assertThat(Refusal.of(Refusal.MEMBER_HAS_STOPPED)).isEqualTo(Refusal.MEMBER_STOPPED);
    assertThat(Refusal.of(Refusal.MEMBER_WAS_REMOVED)).isEqualTo(Refusal.MEMBER_REMOVED);
    assertThat(Refusal.of(Refusal.HANDLE_CLOSED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_CLOSED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_ENDED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_OF_SESSION_CLOSED)).isEqualTo(Refusal.CLOSED);
  }

  @Test
  void any_other_rejection_means_an_invalid_request() {
    assertThat(Refusal.of(new Outcome.Rejected("entry 7 is skipped on all members")))
        .isEqualTo(Refusal.INVALID);
  }

  @Test
  void an_indeterminate_outcome_counts_as_unanswered_even_if_its_text_quotes_another_cause() {
    String quoted = ((Outcome.Rejected) Refusal.SESSION_CLOSED).reason();

    assertThat(Refusal.of(new Outcome.Indeterminate("lost; asked again: " + quoted)))
        .isEqualTo(Refusal.UNANSWERED);
  }

  @Test
  void the_phrases_that_identify_causes_occur_only_in_the_refusal_class() throws IOException {
    Pattern phrase =
        Pattern.compile(
            "\"this (member (is stopping\"|has stopped\"|was removed from)"
                + "|(client|handle) (was closed|has ended)\"|request belongs to another epoch)"
                + "|; open another\"");
    List<String> having = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (phrase.matcher(Files.readString(file)).find()) {
          having.add(String.valueOf(file.getFileName()));
        }
      }
    }
    assertThat(having).containsExactly("Refusal.java");
  }
}

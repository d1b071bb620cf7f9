package io.pekkoraft.testkit.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.picture.Recording.Fate;
import io.pekkoraft.testkit.picture.Recording.Kind;
import io.pekkoraft.testkit.picture.Recording.Message;
import io.pekkoraft.testkit.picture.Recording.Sort;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the {@link Recording} of a simulated run, and the HTML page that is generated from it. */
class PageTest {
  private static final Kind PING = new Kind("Ping", "ping {n}", "other", false, List.of("n"));

  private static Recording recording(int maxSteps) {
    return new Recording(List.of("a", "b"), List.of("role", "term"), List.of(PING), maxSteps);
  }

  private static Page page(String what) {
    return new Page("title", "invariant", what, "replay");
  }

  private static void pings(Recording recording, int count) {
    for (long i = 0; i < count; i++) {
      recording.step(i * 10, 0, Sort.OWN, "timer", null);
      recording.state(0, new @Nullable Object[] {"LEADER", i});
      Message message = recording.sent(i * 10, 0, 0, 1, new @Nullable Object[] {i});
      recording.step(i * 10 + 5, 1, Sort.MESSAGE, "", message);
    }
  }

  @Test
  void old_steps_are_dropped_and_merged_into_the_initial_state() {
    Recording recording = recording(10);
    pings(recording, 10_000);
    assertThat(recording.count()).isEqualTo(20_000);
    assertThat(recording.steps()).hasSize(10);
    assertThat(recording.messages()).hasSizeLessThan(8);
    assertThat(recording.first().get(0)).containsExactly("LEADER", 9_994L);
  }

  @Test
  void the_size_of_a_recording_stays_bounded_during_a_run() {
    Recording recording = recording(10);
    pings(recording, 10_000);
    assertThat(recording.kept()).isLessThan(100);
  }

  @Test
  void a_message_keeps_its_send_time_after_the_sending_step_is_dropped() {
    Recording recording = recording(2);
    recording.step(1, 0, Sort.OWN, "timer", null);
    Message message = recording.sent(1, 0, 0, 1, new @Nullable Object[] {1L});
    recording.step(20, 0, Sort.OWN, "timer", null);
    recording.step(30, 1, Sort.MESSAGE, "", message);
    assertThat(page("").json(recording)).contains("[0,0,1,1,-1,1,30,1,0,[1]]");
  }

  @Test
  void a_lost_message_ends_at_its_send_time_and_has_no_receiving_step() {
    Recording recording = recording(10);
    recording.step(7, 0, Sort.OWN, "timer", null);
    recording.end(recording.sent(7, 0, 0, 1, new @Nullable Object[] {1L}), Fate.LOST, 7);
    assertThat(page("").json(recording)).contains("[0,0,1,7,0,2,7,-1,0,[1]]");
  }

  @Test
  void text_cannot_break_out_of_the_embedded_json() {
    Recording recording = recording(10);
    String evil = "</script><!-- <script>alert('1')</script> & \" \\ \u2028 \n\t\u0000 /* data */";
    recording.step(1, 0, Sort.NOTE, evil, null);
    recording.note(evil);
    recording.state(0, new @Nullable Object[] {evil, 1L});
    String html = page(evil).html(recording);
    String data =
        html.substring(html.indexOf("id=\"run\">") + 9, html.lastIndexOf("</script>\n<script>"));
    assertThat(data).startsWith("{\"title\":").endsWith("}");
    assertThat(data).doesNotContainPattern("[<>&\u2028\u0000\t]");
    assertThat(data).contains("\\u003c/script\\u003e", "/* data */");
  }

  @Test
  void the_page_loads_no_external_resources() {
    String html = page("").html(recording(10));
    assertThat(html).contains("default-src 'none'");
    Pattern reference =
        Pattern.compile("(?:src|href)=\"(?!data:)|url\\(|import |fetch\\(|innerHTML");
    assertThat(reference.matcher(html).find()).isFalse();
    assertThat(html).doesNotContain("/* picture.css */", "/* scripts */", "/* data */");
  }
}

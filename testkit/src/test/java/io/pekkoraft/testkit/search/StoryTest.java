package io.pekkoraft.testkit.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoryTest {
  @Test
  void a_poll_does_not_push_the_other_requests_out() {
    Story story = new Story(() -> 0);
    story.request(() -> "submit", () -> 7);
    for (int i = 0; i < 1_000; i++) {
      story.request(() -> "poll", () -> "nothing due");
    }
    assertThat(story.text()).contains("submit => 7", "poll => nothing due");
  }
}

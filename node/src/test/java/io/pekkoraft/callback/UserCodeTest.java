package io.pekkoraft.callback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UserCodeTest {

  @SuppressWarnings("unchecked")
  private static <E extends Throwable> String raise(Throwable thrown) throws E {
    throw (E) thrown;
  }

  @Test
  void checked_exceptions_and_errors_go_to_the_handler() {
    for (Throwable thrown :
        List.of(
            new IOException(),
            new InterruptedException(),
            new Throwable(),
            new AssertionError(),
            new StackOverflowError(),
            new NoClassDefFoundError())) {
      List<Throwable> handled = new ArrayList<>();
      assertThat(UserCode.run(() -> raise(thrown), handled::add)).isFalse();
      assertThat(handled).containsExactly(thrown);
      assertThat(UserCode.<Object>call(() -> raise(thrown), failure -> failure)).isSameAs(thrown);
    }
  }

  @Test
  void a_null_result_is_a_failure() {
    assertThat(UserCode.<Object>call(() -> null, failure -> failure))
        .isInstanceOf(NullPointerException.class);
  }

  @Test
  void an_out_of_memory_error_is_rethrown() {
    OutOfMemoryError fatal = new OutOfMemoryError();
    assertThatThrownBy(() -> UserCode.run(() -> raise(fatal), failure -> {})).isSameAs(fatal);
    assertThatThrownBy(() -> UserCode.call(() -> raise(fatal), failure -> "")).isSameAs(fatal);
  }
}

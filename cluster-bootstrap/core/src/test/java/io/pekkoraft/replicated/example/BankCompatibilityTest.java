package io.pekkoraft.replicated.example;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.example.Bank.Deposit;
import io.pekkoraft.replicated.example.Bank.Withdraw;
import io.pekkoraft.replicated.example.BankWithFees.Close;
import io.pekkoraft.testkit.Compatibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When {@link Compatibility} passes, and when it writes its file. */
class BankCompatibilityTest {
  private static final String OPTION = "raft.compatibility";
  private static final Path RELEASED = Path.of("src/test/resources/bank.txt");
  private static final List<?> EXAMPLES =
      List.of(
          new Deposit("ann", 100),
          new Withdraw("ann", 30),
          new Withdraw("ann", 500),
          new Deposit("bob", -1));

  @TempDir Path temp;
  private int copies;

  // docs: begin check
  @Test
  void the_bank_is_compatible_with_its_earlier_releases() {
    var examples =
        List.of(
            new Deposit("ann", 100),
            new Withdraw("ann", 30),
            new Withdraw("ann", 500), // is not paid
            new Deposit("bob", -1)); // is refused
    Compatibility.check(new Bank(), examples, Path.of("src/test/resources/bank.txt"));
  }

  // docs: end

  @AfterEach
  void clearOption() {
    System.clearProperty(OPTION);
  }

  @Test
  void the_first_run_writes_the_same_file_as_on_any_machine_and_fails_also_when_it_is_retried()
      throws IOException {
    Path file = temp.resolve("new folder/bank.txt");

    assertThat(failure(new Bank(), EXAMPLES, file)).contains("has been written");
    assertThat(failure(new Bank(), EXAMPLES, file)).contains("has been written");

    assertThat(file).hasSameTextualContentAs(RELEASED);
    Compatibility.check(new Bank(), EXAMPLES, checkedOut(file));
  }

  @Test
  void a_new_version_is_added_only_with_the_option_and_is_then_protected() throws IOException {
    Path file = checkedOut(RELEASED);
    List<?> examples = with(new Close("ann"));
    assertThat(failure(new BankWithFees(), examples, file))
        .contains("is compatible", "lacks version 2", "mvn test -Draft.compatibility=write")
        .doesNotContain("from run to run");
    assertThat(file).hasSameTextualContentAs(RELEASED);

    System.setProperty(OPTION, "write");
    assertThat(failure(new BankWithFees(), examples, file)).contains("has been written");

    assertThat(Files.readAllLines(file)).containsSubsequence(Files.readAllLines(RELEASED));
    Compatibility.check(new BankWithFees(), examples, checkedOut(file));
    assertThat(failure(new Bank(), EXAMPLES, checkedOut(file))).contains("the file has version 2");
  }

  @Test
  void a_file_of_release_0_6_0_passes_as_it_is_and_is_converted_with_the_option()
      throws IOException {
    Path file = checkedOut(Path.of("src/test/resources/bank-0.6.0.txt"));
    Compatibility.check(new Bank(), EXAMPLES, file);

    System.setProperty(OPTION, "write");
    assertThat(failure(new Bank(), EXAMPLES, file)).contains("has been written");

    assertThat(file).hasSameTextualContentAs(RELEASED);
  }

  @Test
  void no_option_accepts_an_edited_handler() throws IOException {
    Bank edited =
        new Bank() {
          @Override
          protected Handlers<Accounts> handlers() {
            return newHandlers()
                .onCommand(Deposit.class, (state, c) -> deposit(state, c.account(), c.amount()))
                .onCommand(
                    Withdraw.class, (state, c) -> withdraw(state, c.account(), c.amount() + 1));
          }
        };
    Path file = checkedOut(RELEASED);
    System.setProperty(OPTION, "write,Withdraw");

    assertThat(failure(edited, EXAMPLES, file))
        .contains(
            "The reply to the command Withdraw {\"account\":\"ann\",\"amount\":30} in version 1",
            "recorded: Receipt {\"balance\":70,\"paid\":true}",
            "now:      Receipt {\"balance\":69,\"paid\":true}",
            "confirmed results would change",
            "fromVersion(2)")
        .doesNotContain("accept");
    assertThat(file).hasSameTextualContentAs(RELEASED);
  }

  @Test
  void a_change_that_needs_discipline_is_accepted_only_by_its_name() throws IOException {
    Bank closingEarly =
        new Bank() {
          @Override
          protected Handlers<Accounts> handlers() {
            return super.handlers().onCommand(Close.class, (state, c) -> deposit(state, "bank", 1));
          }
        };
    Path file = checkedOut(RELEASED);
    List<?> examples = with(new Close("ann"));
    System.setProperty(OPTION, "write");
    assertThat(failure(closingEarly, examples, file))
        .contains("every old member would stop", "mvn test -Draft.compatibility=Close");
    assertThat(file).hasSameTextualContentAs(RELEASED);

    System.setProperty(OPTION, "Other, Close");
    assertThat(failure(closingEarly, examples, file)).contains("has been written");

    System.clearProperty(OPTION);
    Compatibility.check(closingEarly, examples, checkedOut(file));
  }

  @Test
  void a_class_without_an_example_is_named_unless_the_file_has_one() throws IOException {
    List<?> deposits = EXAMPLES.subList(0, 1);
    Path file = temp.resolve("bank.txt");
    assertThat(failure(new Bank(), deposits, file))
        .contains("no example of " + Withdraw.class.getName());
    assertThat(file).doesNotExist();

    assertThat(failure(new Bank(), deposits, checkedOut(RELEASED)))
        .contains("lacks the present examples", "from run to run");
    assertThat(failure(new Bank(), with(new Deposit("bob", 1)), checkedOut(RELEASED)))
        .contains("lacks the new examples")
        .doesNotContain("from run to run");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Compatibility.check(new Bank(), List.of(), file));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Compatibility.check(new Bank(), List.of("text"), file))
        .withMessageContaining("has no handler");
  }

  @Test
  void another_name_of_the_group_is_refused() throws IOException {
    assertThat(
            failure(new Bank(), EXAMPLES, edited(text -> text.replace("group bank", "group till"))))
        .contains("is named 'bank', and the file is for 'till'");
  }

  @Test
  void the_file_is_read_as_editors_and_git_save_it() throws IOException {
    Path file = edited(text -> "\uFEFF" + text.strip().replace("\n", " \r\n"));

    Compatibility.check(new Bank(), EXAMPLES, file);
  }

  @Test
  void a_damaged_file_is_refused_and_kept() throws IOException {
    System.setProperty(OPTION, "write");
    List<Path> files =
        List.of(
            edited(text -> ""),
            edited(text -> text.substring(0, text.lastIndexOf("  command"))),
            edited(text -> text.replace("\nend", "<<<<<<< HEAD\nend")),
            edited(text -> text.replace("format 2", "format 3")),
            edited(text -> text.replaceFirst("\\[0:", "[9999:")),
            Files.writeString(temp.resolve("wide.txt"), Files.readString(RELEASED), UTF_16));
    for (Path file : files) {
      byte[] before = Files.readAllBytes(file);
      assertThat(failure(new Bank(), EXAMPLES, file)).contains("cannot be read", "version control");
      assertThat(file).hasBinaryContent(before);
    }
  }

  private static List<?> with(Object example) {
    List<Object> all = new ArrayList<>(EXAMPLES);
    all.add(example);
    return all;
  }

  private Path edited(UnaryOperator<String> edit) throws IOException {
    Path file = checkedOut(RELEASED);
    return Files.writeString(file, edit.apply(String.join("\n", Files.readAllLines(file)) + "\n"));
  }

  /** Returns a copy that this JVM has not written. */
  private Path checkedOut(Path file) throws IOException {
    return Files.copy(file, temp.resolve("copy-" + ++copies + ".txt"));
  }

  private static String failure(Replicated<?> definition, List<?> examples, Path file) {
    AssertionError failure =
        catchThrowableOfType(
            AssertionError.class, () -> Compatibility.check(definition, examples, file));
    assertThat(failure).as("the failure of the check").isNotNull();
    return String.valueOf(failure.getMessage());
  }
}

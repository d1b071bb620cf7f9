package io.pekkoraft.testkit.compatibility;

import org.jspecify.annotations.Nullable;

/**
 * A reason why a build must not be released.
 *
 * @param change names the command or the type, and says how it differs from the recorded one
 * @param harm says what would happen in production
 * @param remedy says how to make the change safely
 * @param waiver null if no discipline of the user makes the change safe
 */
public record Incompatibility(String change, String harm, String remedy, @Nullable Waiver waiver) {

  /**
   * @param name the name by which the user accepts the change
   * @param condition a clause that says when the change is safe
   */
  public record Waiver(String name, String condition) {}

  static Incompatibility of(String change, String harm, String remedy) {
    return new Incompatibility(change, harm, remedy, null);
  }

  Incompatibility safeIf(String condition, String name) {
    return new Incompatibility(change, harm, remedy, new Waiver(plain(name), condition));
  }

  /** Replaces the characters that a command line or the file would need to quote. */
  static String plain(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}._-]", "_");
  }

  @Override
  public String toString() {
    return change + "\n  In production: " + harm + "\n  What to do: " + remedy;
  }
}

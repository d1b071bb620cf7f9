package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** An event, a snapshot or a durable state as it is stored, before any adapter. */
@StableApi
public final class StoredItem extends JournalValue {
  StoredItem(FieldTree tree) {
    super(tree);
  }

  /** Returns its sequence number or revision. */
  public long number() {
    return tree.number("number");
  }

  /** Returns when it was written, by the writer's clock. */
  public Instant time() {
    return Instant.parse(tree.text("time"));
  }

  /** Returns its offset in queries; empty for a snapshot. */
  public Optional<Long> offset() {
    return tree.find("offset", String.class).map(Long::valueOf);
  }

  /** Returns its tags. */
  public List<String> tags() {
    return tree.texts("tags");
  }

  /** Returns the name of its class, or its manifest if it cannot be read. */
  public String type() {
    return tree.text("type");
  }

  /**
   * Returns its serialized size. That is a lower bound for a snapshot that is too large to show.
   */
  public long bytes() {
    return tree.number("bytes");
  }

  /** Returns its content as JSON, if one of Pekko's Jackson serializers reads it. */
  public Optional<String> json() {
    return tree.find("json", String.class);
  }

  /**
   * Returns its content if there is no JSON: its {@code toString}, or its bytes as UTF-8 if it
   * cannot be read.
   */
  public Optional<String> text() {
    return tree.find("text", String.class);
  }

  /** Returns why the content is cut, missing or unreadable. */
  public Optional<String> problem() {
    return tree.find("problem", String.class);
  }
}

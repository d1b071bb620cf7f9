package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An event, a snapshot or a durable state as it is stored, before any event or snapshot adapter has
 * converted it.
 */
@StableApi
public final class StoredItem extends JournalValue {
  StoredItem(FieldTree tree) {
    super(tree);
  }

  /** Returns the sequence number or revision. */
  public long number() {
    return tree.number("number");
  }

  /** Returns the time of the write, by the writer's clock. */
  public Instant time() {
    return Instant.parse(tree.text("time"));
  }

  /** Returns the item's offset in queries; empty for a snapshot. */
  public Optional<Long> offset() {
    return tree.find("offset", String.class).map(Long::valueOf);
  }

  /** Returns the tags. */
  public List<String> tags() {
    return tree.texts("tags");
  }

  /**
   * Returns the class name of the stored object. Returns the serializer's manifest instead if the
   * item cannot be deserialized, or if it is so large that its JSON is truncated.
   */
  public String type() {
    return tree.text("type");
  }

  /** Returns the serialized size, or a lower bound for a snapshot that is too large to show. */
  public long bytes() {
    return tree.number("bytes");
  }

  /** Returns the content as JSON, if the item uses one of Pekko's Jackson serializers. */
  public Optional<String> json() {
    return tree.find("json", String.class);
  }

  /**
   * Returns the content if there is no JSON: the object's {@code toString}, or the bytes as UTF-8
   * if they cannot be deserialized.
   */
  public Optional<String> text() {
    return tree.find("text", String.class);
  }

  /** Returns why the content is truncated, missing or unreadable. */
  public Optional<String> problem() {
    return tree.find("problem", String.class);
  }
}

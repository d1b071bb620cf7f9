package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.util.List;
import java.util.Optional;

/** A page of the events or snapshots of an entity. */
@StableApi
public final class ItemPage extends JournalValue {
  ItemPage(FieldTree tree) {
    super(tree);
  }

  /** Returns the items. If they are large, the page has fewer items than were requested. */
  public List<StoredItem> items() {
    return tree.trees("items").stream().map(StoredItem::new).toList();
  }

  /** Returns the sequence number at which the next page begins; empty on the last page. */
  public Optional<Long> next() {
    return tree.find("next", Long.class);
  }
}

package io.pekkoraft.largestate;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;

/** The state machines of the large-state tests. */
enum StateKind {
  /** A file that members copy into snapshots. */
  CAPTURED,

  /** A durable file. Snapshots are written only for transfer to other members. */
  DURABLE,

  /** The server's in-memory key-value store, with values of 100 bytes. */
  KEYS;

  StateMachine open(Path file) throws IOException {
    return switch (this) {
      case CAPTURED -> new Blocks(file);
      case DURABLE -> new DurableBlocks(file);
      case KEYS -> new KeyValueStore();
    };
  }

  /** The command that adds a block, or a key. */
  byte[] add(int number) {
    return this == KEYS
        ? new KeyValueCommand.Put("key-" + number, new byte[100]).toBytes()
        : Blocks.add(number);
  }
}

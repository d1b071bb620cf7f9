package io.pekkoraft.cli;

import com.typesafe.config.Config;
import io.pekkoraft.server.members.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * One member of a group, however it is asked. Each answer is there within seconds, and empty if the
 * member gives none.
 */
interface GroupNode {

  /** Where it serves HTTP; empty if it is asked in another way. */
  String address();

  /** What to do about its silence when it was asked last; empty if it answered, or is just down. */
  default String advice() {
    return "";
  }

  Optional<NodeStatus> status();

  /** Why it is as it is, as {@code GET /why} has it. */
  Optional<Reply> why();

  /** {@link io.pekkoraft.api.RaftGroup#record}. */
  Optional<String> record();

  /** Who the members are, as {@code GET /members} has them. */
  Optional<Reply> members();

  /** Makes a member a voter, or a learner. */
  Optional<Reply> add(String id, boolean votes);

  Optional<Reply> remove(String id);

  /**
   * @param to who is to lead; empty for whoever is best prepared
   */
  Optional<Reply> transfer(String to);

  /** Has it write a snapshot, which may take longer. */
  Optional<Reply> snapshot();

  /**
   * Has it back the group up, which may take longer.
   *
   * @param file does not exist yet
   * @param stale whether the node gives its own state without asking a majority
   * @throws Download.BrokenOffException if the node does not give all of it
   * @throws IOException if the file cannot be written, or is no whole backup
   */
  Optional<Reply> backup(Path file, boolean stale) throws IOException;

  /** The member that leads, as far as this one knows. */
  Optional<GroupNode> leader();

  /**
   * Another member.
   *
   * @param member an entry of {@link #members}
   */
  Optional<GroupNode> other(Config member);
}

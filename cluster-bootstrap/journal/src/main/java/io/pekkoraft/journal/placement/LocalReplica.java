package io.pekkoraft.journal.placement;

import io.pekkoraft.cluster.member.LocalMember;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** This process's copy of one partition, which may come and go. Its methods may block. */
public interface LocalReplica {
  /** The name of the partition's group. */
  String name();

  /** Returns the member, even if it has stopped; null if there is no copy here. */
  @Nullable LocalMember hosted();

  /** Starts a member that forms the partition with the other listed members. */
  void form();

  /** Starts a member that continues with its data, or else joins the partition as a learner. */
  void join();

  /** Sets whether this process's requests go to its own member. */
  void useOwnMember(boolean uses);

  /** Lets only this epoch, and those that replace it, serve this process's requests. */
  void expectEpoch(long epoch);

  /** Deletes the log and the store of the member, which has stopped. */
  CompletionStage<Done> delete();
}

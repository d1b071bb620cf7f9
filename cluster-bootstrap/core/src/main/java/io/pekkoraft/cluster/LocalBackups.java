package io.pekkoraft.cluster;

import io.pekkoraft.cluster.backup.BackupSource;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.member.LocalMember;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Gives a {@link BackupSource} access to the groups of this process. */
record LocalBackups(
    DataDirectory data, LocalGroups groups, AwaitedGroups awaited, List<SystemGroup> systemGroups)
    implements BackupSource.Groups {
  @Override
  public Map<String, LocalMember> members() {
    return groups.byName();
  }

  @Override
  public List<String> stored() {
    return awaited.held();
  }

  @Override
  public boolean wasDeleted(String group, Duration within) {
    return within.isZero() ? data.hasDeleted(group) : groups.hasDeletedWithin(group, within);
  }

  @Override
  public List<String> partitions() {
    return systemGroups.stream().filter(SystemGroup::isPartition).map(SystemGroup::name).toList();
  }

  @Override
  public CompletionStage<String> obstacle(String group) {
    return systemGroups.stream()
        .filter(system -> system.name().equals(group))
        .findFirst()
        .map(SystemGroup::obstacleToBackup)
        .orElseGet(() -> CompletableFuture.completedFuture(""));
  }
}

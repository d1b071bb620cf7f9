# Alerts for Prometheus: add this file to rule_files. They suit scrapes every 15 seconds, or more often.
# Clusters are kept apart by the labels "job", "namespace" and "cluster" (pekko-raft.node.cluster): make one of them differ.
groups:
  - name: pekko-raft
    rules:
      # The series of a node that is down vanish. So this rule and the next one compare with the groups of the last day.
      # Series without "cluster" come from an older version, and vanish for good when the node is upgraded.
      - alert: RaftNoLeader
        expr: |
          (
            group by (job, namespace, cluster, group) (pekko_raft_has_leader)
            or group by (job, namespace, cluster, group) (last_over_time(pekko_raft_has_leader{cluster!=""}[1d]))
          )
          unless on (job, namespace, cluster, group) pekko_raft_has_leader == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: no leader, so writes fail"
          description: "`raft why` says what is missing: see docs/operations/troubleshoot.md"
      - alert: RaftAllNodesDown
        expr: |
          group by (job, namespace, cluster, group) (last_over_time(pekko_raft_has_leader{cluster!=""}[1d]))
          unless on (job, namespace, cluster, group) pekko_raft_has_leader
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: no member reports metrics"
          description: All nodes are down, or Prometheus cannot reach them. If the group was removed on purpose, silence its alerts for a day
      - alert: RaftStalled
        expr: |
          group by (job, namespace, cluster, group) (
            pekko_raft_index_applied < pekko_raft_index_last
            and changes(pekko_raft_index_applied[1m]) == 0
            and pekko_raft_leads == 1
          )
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: the leader applies no commands, so writes fail"
          description: "A command cannot be applied, or disks or state machines hang. `raft why` says which: see docs/operations/troubleshoot.md"
      # The second half finds an alarm that was raised before the first scrape, which increase() misses.
      - alert: RaftAlarm
        expr: |
          increase(pekko_raft_alarms_total[15m]) > 0
          or (pekko_raft_alarms_total > 0 unless last_over_time(pekko_raft_alarms_total[1h] offset 15m))
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: member {{ $labels.node }} has raised an alarm"
          description: Its log says why, such as a snapshot that cannot be written, or a member that breaks the protocol
      - alert: RaftMemberSilent
        expr: max by (job, namespace, cluster, group, member) (pekko_raft_member_answers) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: member {{ $labels.member }} does not answer its leader"
          description: The group can lose fewer others until it does, or is replaced
      # A low disk is a problem of every member on its node, and RaftDiskLow reports it once.
      - alert: RaftMemberNotWell
        expr: |
          pekko_raft_well == 0
          unless on (job, namespace, cluster, node) ALERTS{alertname="RaftDiskLow", alertstate="firing"}
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: member {{ $labels.node }} has a problem"
          description: "`raft why {{ $labels.node }}` says what it is"
      - alert: RaftQueueFilling
        expr: pekko_raft_queue / pekko_raft_queue_limit > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: member {{ $labels.node }} uses {{ $value | humanizePercentage }} of its limit for {{ $labels.queue }}"
          description: "At the limit, requests are refused as Overloaded: see docs/operations/troubleshoot.md"
      # A request that does not fit is refused, so a full queue stays a little below its limit.
      - alert: RaftNodeFull
        expr: pekko_raft_queue >= 0.99 * pekko_raft_queue_limit
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: member {{ $labels.node }} has reached its limit for {{ $labels.queue }}, and refuses requests"
          description: "See \"A node is full\" in docs/operations/troubleshoot.md"
      - alert: RaftDiskFilling
        expr: |
          (
            pekko_raft_disk_free_bytes < 2 * pekko_raft_disk_needed_bytes
            or predict_linear(pekko_raft_disk_free_bytes[6h], 86400) < pekko_raft_disk_needed_bytes
          )
          unless on (job, namespace, cluster, node) ALERTS{alertname="RaftDiskLow", alertstate="firing"}
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the disk of {{ $labels.node }} will soon be low on space"
          description: "Enlarge the disk, or free some space: see docs/storage.md"
      - alert: RaftDiskLow
        expr: pekko_raft_disk_free_bytes < pekko_raft_disk_needed_bytes
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the disk of {{ $labels.node }} is low on space"
          description: "Enlarge the disk, or free some space: see docs/storage.md"
      - alert: RaftMoveStuck
        expr: |
          group by (job, namespace, cluster, group) (
            pekko_raft_journal_move_stalled_seconds > 600
            or increase(pekko_raft_journal_moves_abandoned_total[30m]) > 2
          )
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}/{{ $labels.group }}: a replica of the journal does not reach its new node"
          description: "Ask the target of the move with `raft why`: see docs/journal-placement.md"
      - alert: RaftProjectionStuck
        expr: pekko_raft_journal_projection_stalled_seconds > 300
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the projection {{ $labels.projection }} does not advance"
          description: "`raft journal projections` names the event: see docs/operations/journal.md"
      - alert: RaftBackupOverdue
        expr: pekko_raft_backup_age_seconds > 2 * pekko_raft_backup_interval_seconds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the last complete backup is overdue"
          description: "raft why has the reason. See docs/operations/backup.md"
      # Needs pekko-raft.backup.fetched-every. A member that was down has missed backups, so the least age counts.
      # If no member knows of a backup, all ages are NaN, and the longest wait for the first one counts.
      - alert: RaftBackupOverdue
        expr: |
          (
            min by (job, namespace, cluster) (pekko_raft_backup_fetched_age_seconds >= 0)
            or max by (job, namespace, cluster) (pekko_raft_backup_fetched_awaited_seconds)
          )
          > 2 * max by (job, namespace, cluster) (pekko_raft_backup_fetched_interval_seconds)
        for: 5m
        labels: { severity: warning, backups: fetched }
        annotations:
          summary: "{{ $labels.cluster }}: no complete backup has been fetched in time"
          description: "Check the job that runs `raft backup`: see docs/operations/backup.md"
      - alert: RaftCertificateExpiring
        expr: pekko_raft_certificate_expiry_seconds < 14 * 86400 > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the certificate for {{ $labels.use }} expires in {{ $value | humanizeDuration }}"
          description: "Renew it: see docs/operations/secure.md. Lower this threshold if your certificates are short-lived"
      - alert: RaftCertificateExpired
        expr: pekko_raft_certificate_expiry_seconds <= 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: the certificate for {{ $labels.use }} has expired, so new connections fail"
          description: "Renew it: see docs/operations/secure.md"
      - alert: RaftJournalFull
        expr: sum by (job, namespace, cluster) (increase(pekko_raft_journal_failed_total{reason="full"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: the journal is full, and refuses writes"
          description: "Enlarge the disks, or erase data: see docs/journal.md"
      - alert: RaftJournalFailing
        expr: sum by (job, namespace, cluster, reason) (increase(pekko_raft_journal_failed_total{reason=~"unavailable|overloaded|locked"}[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: requests to the journal keep failing as {{ $labels.reason }}"
          description: "Entities cannot persist or recover. Begin with `raft journal status`"
      - alert: RaftNodeWithoutLease
        expr: pekko_raft_downing_state{state="running"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.instance }} has no lease, and runs no entities"
          description: "`raft why` has the reason: see docs/cluster.md"
      - alert: RaftDowningStuck
        expr: pekko_raft_downing_stuck == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: nodes cannot reach each other, and none can be expelled"
          description: "An expulsion would cost a group its majority. Repair the network: see docs/cluster.md"
      - alert: RaftNodeExpelled
        expr: max by (job, namespace, cluster, cause) (increase(pekko_raft_downing_expulsions_total{cause=~"silent|cut|unheard"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: a node was expelled as {{ $labels.cause }}"
          description: "Check that it has been restarted: see docs/cluster.md"
      - alert: RaftSingletonFailed
        expr: pekko_raft_singletons_failed > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.cluster }}: a singleton works nowhere, as seen on {{ $labels.instance }}"
          description: "`raft health` names it, and says what to do: see docs/singleton.md"
      - alert: RaftProjectionLagging
        expr: pekko_raft_journal_projection_lag_seconds > 300
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the projection {{ $labels.projection }} is more than five minutes behind"
          description: "Its handler is too slow, or it is being rebuilt: see docs/operations/journal.md"
      # The lag is NaN on a node where the projection has stopped. If its source fails, RaftProjectionStuck reports it.
      - alert: RaftProjectionNotRunning
        expr: |
          group by (job, namespace, cluster, projection) (last_over_time(pekko_raft_journal_projection_lag_seconds[1d]))
          unless on (job, namespace, cluster, projection) pekko_raft_journal_projection_lag_seconds >= 0
          unless on (job, namespace, cluster, projection) pekko_raft_journal_projection_stalled_seconds > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: the projection {{ $labels.projection }} does not seem to run on any node"
          description: "`raft journal projections` says whether it is paused. If it was removed on purpose, silence this alert for a day"
      - alert: RaftGroupsUnhealthy
        expr: |
          pekko_raft_groups{condition!~"healthy|degraded"} > 0
          or (
            pekko_raft_groups{condition="degraded"} > 0
            unless on (job, namespace, cluster, node) ALERTS{alertname="RaftDiskLow", alertstate="firing"}
          )
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.node }} has groups that are {{ $labels.condition }}"
          description: "`raft groups` names them: see docs/many-groups.md"

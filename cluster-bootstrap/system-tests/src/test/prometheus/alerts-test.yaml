# What docs/operations/alerts.yaml says, and when: promtool test rules alerts-test.yaml
rule_files: [../../../../../docs/operations/alerts.yaml]
evaluation_interval: 15s
tests:
  - name: an election is no alert, a lost majority is, and the loss of the last node does not resolve it
    interval: 15s
    input_series:
      - { series: 'pekko_raft_has_leader{cluster="shop", group="kv", node="a"}', values: "1 0 1x6 0x20 stale" }
      - { series: 'pekko_raft_has_leader{cluster="shop", group="kv", node="b"}', values: "1 0 1x6 stale" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftNoLeader }
      - eval_time: 5m
        alertname: RaftNoLeader
        exp_alerts: &noLeader
          - exp_labels: { severity: critical, cluster: shop, group: kv }
            exp_annotations: &noLeaderText
              summary: "shop/kv: no leader, so writes fail"
              description: "`raft why` says what is missing: see docs/operations/troubleshoot.md"
      - { eval_time: 5m, alertname: RaftAllNodesDown }
      - { eval_time: 7m30s, alertname: RaftNoLeader, exp_alerts: *noLeader }
      - { eval_time: 2h, alertname: RaftNoLeader, exp_alerts: *noLeader }
  - name: all nodes die at once, and return
    interval: 15s
    input_series:
      - { series: 'pekko_raft_has_leader{cluster="shop", group="kv", node="a"}', values: "1x4 stale _x20 1x20" }
      - { series: 'pekko_raft_has_leader{cluster="shop", group="kv", node="b"}', values: "1x4 stale _x20 1x20" }
      - { series: 'pekko_raft_has_leader{cluster="staging", group="kv", node="a"}', values: "1x50" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftNoLeader, exp_alerts: *noLeader }
      - eval_time: 2m
        alertname: RaftAllNodesDown
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv }
            exp_annotations:
              summary: "shop/kv: no member reports metrics"
              description: All nodes are down, or Prometheus cannot reach them. If the group was removed on purpose, silence its alerts for a day
      - { eval_time: 8m, alertname: RaftNoLeader }
      - { eval_time: 8m, alertname: RaftAllNodesDown }
  - name: a healthy cluster with another name or job hides nothing
    interval: 15s
    input_series:
      - { series: 'pekko_raft_has_leader{job="live", cluster="shop", group="kv", node="a"}', values: "0x20" }
      - { series: 'pekko_raft_has_leader{job="live", cluster="bank", group="kv", node="a"}', values: "1x20" }
      - { series: 'pekko_raft_has_leader{job="staging", cluster="shop", group="kv", node="a"}', values: "1x20" }
      - { series: 'pekko_raft_member_answers{job="live", cluster="shop", group="kv", member="c"}', values: "0x20" }
      - { series: 'pekko_raft_member_answers{job="live", cluster="bank", group="kv", member="c"}', values: "1x20" }
      - { series: 'pekko_raft_member_answers{job="staging", cluster="shop", group="kv", member="c"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 3m
        alertname: RaftNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: live, cluster: shop, group: kv }
            exp_annotations: *noLeaderText
      - eval_time: 3m
        alertname: RaftMemberSilent
        exp_alerts:
          - exp_labels: { severity: warning, job: live, cluster: shop, group: kv, member: c }
            exp_annotations:
              summary: "shop/kv: member c does not answer its leader"
              description: The group can lose fewer others until it does, or is replaced
  - name: a staging copy in another namespace of the same job hides nothing
    interval: 15s
    input_series:
      - { series: 'pekko_raft_has_leader{job="pods", namespace="live", cluster="shop", group="kv", node="a"}', values: "0x20" }
      - { series: 'pekko_raft_has_leader{job="pods", namespace="staging", cluster="shop", group="kv", node="a"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 3m
        alertname: RaftNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: pods, namespace: live, cluster: shop, group: kv }
            exp_annotations: *noLeaderText
  - name: a leader that applies nothing is critical, and an idle or a busy one or a stuck follower is not
    interval: 15s
    input_series:
      - { series: 'pekko_raft_leads{cluster="shop", group="kv", node="a"}', values: "1x40" }
      - { series: 'pekko_raft_index_applied{cluster="shop", group="kv", node="a"}', values: "7x30 8x10" }
      - { series: 'pekko_raft_index_last{cluster="shop", group="kv", node="a"}', values: "7x15 8x24" }
      - { series: 'pekko_raft_leads{cluster="bank", group="kv", node="a"}', values: "1x40" }
      - { series: 'pekko_raft_index_applied{cluster="bank", group="kv", node="a"}', values: "0+100x40" }
      - { series: 'pekko_raft_index_last{cluster="bank", group="kv", node="a"}', values: "50+100x40" }
      - { series: 'pekko_raft_leads{cluster="bank", group="kv", node="b"}', values: "0x40" }
      - { series: 'pekko_raft_index_applied{cluster="bank", group="kv", node="b"}', values: "0x40" }
      - { series: 'pekko_raft_index_last{cluster="bank", group="kv", node="b"}', values: "50+100x40" }
    alert_rule_test:
      - { eval_time: 4m15s, alertname: RaftStalled }
      - eval_time: 6m
        alertname: RaftStalled
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv }
            exp_annotations:
              summary: "shop/kv: the leader applies no commands, so writes fail"
              description: "A command cannot be applied, or disks or state machines hang. `raft why` says which: see docs/operations/troubleshoot.md"
      - { eval_time: 8m, alertname: RaftStalled }
  - name: an upgrade from a version without the cluster label is no alert
    interval: 15s
    input_series:
      - { series: 'pekko_raft_has_leader{group="kv", node="a"}', values: "1x4 stale" }
      - { series: 'pekko_raft_has_leader{group="kv", node="b"}', values: "1x20 stale" }
      - { series: 'pekko_raft_has_leader{cluster="shop", group="kv", node="a"}', values: "_x6 1x40" }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftNoLeader }
      - { eval_time: 9m, alertname: RaftNoLeader }
      - { eval_time: 9m, alertname: RaftAllNodesDown }
  - name: a killed member is told of by its leader, also by the next one
    interval: 15s
    input_series:
      - { series: 'pekko_raft_member_answers{cluster="shop", group="kv", node="a", member="b"}', values: "1x4 stale" }
      - { series: 'pekko_raft_member_answers{cluster="shop", group="kv", node="a", member="c"}', values: "1 0x3 stale" }
      - { series: 'pekko_raft_member_answers{cluster="shop", group="kv", node="b", member="c"}', values: "_x5 0x20" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftMemberSilent }
      - eval_time: 3m
        alertname: RaftMemberSilent
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, group: kv, member: c }
            exp_annotations:
              summary: "shop/kv: member c does not answer its leader"
              description: The group can lose fewer others until it does, or is replaced
  - name: the first alarm is told of, and is over after a while
    interval: 15s
    input_series:
      - { series: 'pekko_raft_alarms_total{cluster="shop", group="kv", node="a"}', values: "0x8 1x80" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftAlarm }
      - eval_time: 3m
        alertname: RaftAlarm
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv, node: a }
            exp_annotations:
              summary: "shop/kv: member a has raised an alarm"
              description: Its log says why, such as a snapshot that cannot be written, or a member that breaks the protocol
      - { eval_time: 19m, alertname: RaftAlarm }
  - name: a member with a reason, and a log without room
    interval: 15s
    input_series:
      - { series: 'pekko_raft_well{cluster="shop", group="kv", node="a"}', values: "1x4 0x20" }
      - { series: 'pekko_raft_queue{cluster="shop", group="kv", node="a", queue="log"}', values: "10x4 90x20" }
      - { series: 'pekko_raft_queue_limit{cluster="shop", group="kv", node="a", queue="log"}', values: "100x24" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftMemberNotWell }
      - { eval_time: 2m, alertname: RaftQueueFilling }
      - eval_time: 5m
        alertname: RaftMemberNotWell
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, group: kv, node: a }
            exp_annotations:
              summary: "shop/kv: member a has a problem"
              description: "`raft why a` says what it is"
      - eval_time: 5m
        alertname: RaftQueueFilling
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, group: kv, node: a, queue: log }
            exp_annotations:
              summary: "shop/kv: member a uses 90% of its limit for log"
              description: "At the limit, requests are refused as Overloaded: see docs/operations/troubleshoot.md"
      - { eval_time: 5m, alertname: RaftNodeFull }
  - name: an alarm before the first scrape is reported, and a gap in the scrapes does not repeat it
    interval: 15s
    input_series:
      - { series: 'pekko_raft_alarms_total{cluster="shop", group="kv", node="a"}', values: "_x4 1x100 stale _x8 1x100" }
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftAlarm
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv, node: a }
            exp_annotations:
              summary: "shop/kv: member a has raised an alarm"
              description: Its log says why, such as a snapshot that cannot be written, or a member that breaks the protocol
      - { eval_time: 20m, alertname: RaftAlarm }
      - { eval_time: 42m, alertname: RaftAlarm }
  - name: a store that stays full is critical, and a burst of connections is not
    interval: 15s
    input_series:
      - { series: 'pekko_raft_queue{cluster="shop", group="kv", node="a", queue="store"}', values: "10x4 100x20" }
      - { series: 'pekko_raft_queue_limit{cluster="shop", group="kv", node="a", queue="store"}', values: "100x24" }
      - { series: 'pekko_raft_queue{cluster="shop", group="kv", node="a", queue="connections"}', values: "10x10 1024x1 10x10" }
      - { series: 'pekko_raft_queue_limit{cluster="shop", group="kv", node="a", queue="connections"}', values: "1024x24" }
    alert_rule_test:
      - eval_time: 3m
        alertname: RaftNodeFull
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv, node: a, queue: store }
            exp_annotations:
              summary: "shop/kv: member a has reached its limit for store, and refuses requests"
              description: "See \"A node is full\" in docs/operations/troubleshoot.md"
  - name: a queue is full when the next request does not fit
    interval: 15s
    input_series:
      - { series: 'pekko_raft_queue{cluster="shop", group="kv", node="a", queue="uncommitted"}', values: "99900x24" }
      - { series: 'pekko_raft_queue_limit{cluster="shop", group="kv", node="a", queue="uncommitted"}', values: "100000x24" }
    alert_rule_test:
      - eval_time: 3m
        alertname: RaftNodeFull
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, group: kv, node: a, queue: uncommitted }
            exp_annotations:
              summary: "shop/kv: member a has reached its limit for uncommitted, and refuses requests"
              description: "See \"A node is full\" in docs/operations/troubleshoot.md"
  - name: certificates are reported two weeks before they expire, and when they have
    interval: 15s
    input_series:
      - { series: 'pekko_raft_certificate_expiry_seconds{instance="a:8080", use="http"}', values: "2592000x40" }
      - { series: 'pekko_raft_certificate_expiry_seconds{instance="a:8080", use="members"}', values: "864000x40" }
      - { series: 'pekko_raft_certificate_expiry_seconds{instance="b:8080", use="members"}', values: "-5x40" }
    alert_rule_test:
      - eval_time: 6m
        alertname: RaftCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, instance: "a:8080", use: members }
            exp_annotations:
              summary: "a:8080: the certificate for members expires in 10d 0h 0m 0s"
              description: "Renew it: see docs/operations/secure.md. Lower this threshold if your certificates are short-lived"
      - eval_time: 6m
        alertname: RaftCertificateExpired
        exp_alerts:
          - exp_labels: { severity: critical, instance: "b:8080", use: members }
            exp_annotations:
              summary: "b:8080: the certificate for members has expired, so new connections fail"
              description: "Renew it: see docs/operations/secure.md"
  - name: a disk that fills steadily is announced long before it is low
    interval: 1m
    input_series:
      - { series: 'pekko_raft_disk_free_bytes{cluster="shop", node="a"}', values: "1000-5x190" }
      - { series: 'pekko_raft_disk_needed_bytes{cluster="shop", node="a"}', values: "100x190" }
      - { series: 'pekko_raft_disk_free_bytes{cluster="shop", node="b"}', values: "1000x190" }
      - { series: 'pekko_raft_disk_needed_bytes{cluster="shop", node="b"}', values: "100x190" }
    alert_rule_test:
      - { eval_time: 1h, alertname: RaftDiskLow }
      - eval_time: 1h
        alertname: RaftDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, node: a }
            exp_annotations:
              summary: "shop: the disk of a will soon be low on space"
              description: "Enlarge the disk, or free some space: see docs/storage.md"
      - eval_time: 185m
        alertname: RaftDiskLow
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, node: a }
            exp_annotations:
              summary: "shop: the disk of a is low on space"
              description: "Enlarge the disk, or free some space: see docs/storage.md"
  - name: a low disk raises one alert, and hides neither a stopped group nor the problem of another node
    interval: 1m
    input_series:
      - { series: 'pekko_raft_disk_free_bytes{cluster="shop", node="a"}', values: "50x40" }
      - { series: 'pekko_raft_disk_needed_bytes{cluster="shop", node="a"}', values: "100x40" }
      - { series: 'pekko_raft_well{cluster="shop", group="kv", node="a"}', values: "0x40" }
      - { series: 'pekko_raft_well{cluster="shop", group="coordination", node="a"}', values: "0x40" }
      - { series: 'pekko_raft_groups{cluster="shop", node="a", condition="degraded"}', values: "2x40" }
      - { series: 'pekko_raft_groups{cluster="shop", node="a", condition="stopped"}', values: "0x35 1x4" }
      - { series: 'pekko_raft_well{cluster="shop", group="kv", node="b"}', values: "1x35 0x4" }
      - { series: 'pekko_raft_groups{cluster="shop", node="b", condition="degraded"}', values: "0x35 1x4" }
    promql_expr_test:
      - expr: count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[35m]))
        eval_time: 35m
        exp_samples: [{ labels: '{alertname="RaftDiskLow"}', value: 1 }]
      - expr: count by (alertname, node, condition) (ALERTS{alertstate="firing", severity="warning"})
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="RaftGroupsUnhealthy", node="a", condition="stopped"}', value: 1 }
          - { labels: '{alertname="RaftGroupsUnhealthy", node="b", condition="degraded"}', value: 1 }
          - { labels: '{alertname="RaftMemberNotWell", node="b"}', value: 1 }
  - name: a move stands still, and later several are given up
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_move_stalled_seconds{cluster="shop", group="journal-placement"}', values: "0+60x15 0x30" }
      - { series: 'pekko_raft_journal_moves_abandoned_total{cluster="shop", group="journal-placement"}', values: "0x15 1x10 2 3 4x15" }
    alert_rule_test:
      - { eval_time: 5m, alertname: RaftMoveStuck }
      - eval_time: 12m
        alertname: RaftMoveStuck
        exp_alerts: &moveStuck
          - exp_labels: { severity: warning, cluster: shop, group: journal-placement }
            exp_annotations:
              summary: "shop/journal-placement: a replica of the journal does not reach its new node"
              description: "Ask the target of the move with `raft why`: see docs/journal-placement.md"
      - { eval_time: 20m, alertname: RaftMoveStuck }
      - { eval_time: 35m, alertname: RaftMoveStuck, exp_alerts: *moveStuck }
  - name: a projection fails at one event
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_projection_stalled_seconds{cluster="shop", projection="totals-all"}', values: "0+60x10" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftProjectionStuck }
      - eval_time: 7m
        alertname: RaftProjectionStuck
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, projection: totals-all }
            exp_annotations:
              summary: "shop: the projection totals-all does not advance"
              description: "`raft journal projections` names the event: see docs/operations/journal.md"
  - name: the hourly backups stop
    interval: 1m
    input_series:
      - { series: 'pekko_raft_backup_age_seconds{instance="a"}', values: "0+60x130" }
      - { series: 'pekko_raft_backup_interval_seconds{instance="a"}', values: "3600x130" }
    alert_rule_test:
      - { eval_time: 110m, alertname: RaftBackupOverdue }
      - eval_time: 130m
        alertname: RaftBackupOverdue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: "a: the last complete backup is overdue"
              description: "raft why has the reason. See docs/operations/backup.md"
  - name: fetched backups stop and resume, and neither a restart under a new address nor a new disk hides that
    interval: 1m
    input_series:
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="a"}', values: "0+60x99 stale" }
      - { series: 'pekko_raft_backup_fetched_interval_seconds{cluster="shop", instance="a"}', values: "3600x99 stale" }
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="a2"}', values: "_x102 6120+60x38 0+60x10" }
      - { series: 'pekko_raft_backup_fetched_interval_seconds{cluster="shop", instance="a2"}', values: "_x102 3600x50" }
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="new"}', values: "_x110 NaN+0x30 0+60x10" }
      - { series: 'pekko_raft_backup_fetched_awaited_seconds{cluster="shop", instance="new"}', values: "_x110 0+60x30 NaN+0x10" }
    alert_rule_test:
      - { eval_time: 119m, alertname: RaftBackupOverdue }
      - eval_time: 130m
        alertname: RaftBackupOverdue
        exp_alerts: &notFetched
          - exp_labels: { severity: warning, backups: fetched, cluster: shop }
            exp_annotations:
              summary: "shop: no complete backup has been fetched in time"
              description: "Check the job that runs `raft backup`: see docs/operations/backup.md"
      - { eval_time: 142m, alertname: RaftBackupOverdue }
  - name: the job for backups has never succeeded
    interval: 1m
    input_series:
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="a"}', values: "NaN+0x130" }
      - { series: 'pekko_raft_backup_fetched_awaited_seconds{cluster="shop", instance="a"}', values: "0+60x130" }
      - { series: 'pekko_raft_backup_fetched_awaited_seconds{cluster="shop", instance="client"}', values: "NaN+0x130" }
      - { series: 'pekko_raft_backup_fetched_interval_seconds{cluster="shop", instance="a"}', values: "3600x130" }
    alert_rule_test:
      - { eval_time: 119m, alertname: RaftBackupOverdue }
      - { eval_time: 130m, alertname: RaftBackupOverdue, exp_alerts: *notFetched }
  - name: members that have missed the fetched backups raise no alert
    interval: 1m
    input_series:
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="a"}', values: "0+60x20" }
      - { series: 'pekko_raft_backup_fetched_age_seconds{cluster="shop", instance="b"}', values: "90000+60x20" }
      - { series: 'pekko_raft_backup_fetched_awaited_seconds{cluster="shop", instance="c"}', values: "90000+60x20" }
      - { series: 'pekko_raft_backup_fetched_interval_seconds{cluster="shop", instance="a"}', values: "3600x20" }
    alert_rule_test:
      - { eval_time: 20m, alertname: RaftBackupOverdue }
  - name: the journal has refused a write in the last five minutes because its disks are low
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_failed_total{cluster="shop", reason="full"}', values: "0x5 1+1x30" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftJournalFull }
      - eval_time: 25m
        alertname: RaftJournalFull
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop }
            exp_annotations:
              summary: "shop: the journal is full, and refuses writes"
              description: "Enlarge the disks, or erase data: see docs/journal.md"
  - name: requests have kept failing for five minutes because the journal is unavailable, overloaded or locked
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_failed_total{cluster="shop", reason="unavailable"}', values: "0 1x8 2+1x30" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftJournalFailing }
      - eval_time: 25m
        alertname: RaftJournalFailing
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, reason: unavailable }
            exp_annotations:
              summary: "shop: requests to the journal keep failing as unavailable"
              description: "Entities cannot persist or recover. Begin with `raft journal status`"
  - name: a Cluster node has lacked its lease for two minutes, and so runs no entities or singletons
    interval: 1m
    input_series:
      - { series: 'pekko_raft_downing_state{cluster="shop", instance="a", state="running"}', values: "1x3 0 1 0x30" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftNodeWithoutLease }
      - eval_time: 25m
        alertname: RaftNodeWithoutLease
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, instance: a, state: running }
            exp_annotations:
              summary: "shop: a has no lease, and runs no entities"
              description: "`raft why` has the reason: see docs/cluster.md"
  - name: a cut between Cluster nodes has gone on for a minute because ending it would cost a group its majority
    interval: 1m
    input_series:
      - { series: 'pekko_raft_downing_stuck{cluster="shop"}', values: "0x5 1x30" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftDowningStuck }
      - eval_time: 25m
        alertname: RaftDowningStuck
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop }
            exp_annotations:
              summary: "shop: nodes cannot reach each other, and none can be expelled"
              description: "An expulsion would cost a group its majority. Repair the network: see docs/cluster.md"
  - name: a silent or cut-off node was expelled from the Cluster in the last 15 minutes
    interval: 1m
    input_series:
      - { series: 'pekko_raft_downing_expulsions_total{cluster="shop", cause="silent"}', values: "0x19 1x20" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftNodeExpelled }
      - eval_time: 25m
        alertname: RaftNodeExpelled
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, cause: silent }
            exp_annotations:
              summary: "shop: a node was expelled as silent"
              description: "Check that it has been restarted: see docs/cluster.md"
  - name: a projection has been more than five minutes behind for 15 minutes
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", projection="totals-all"}', values: "600x40" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftProjectionLagging }
      - eval_time: 25m
        alertname: RaftProjectionLagging
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, projection: totals-all }
            exp_annotations:
              summary: "shop: the projection totals-all is more than five minutes behind"
              description: "Its handler is too slow, or it is being rebuilt: see docs/operations/journal.md"
  - name: a projection has run on no node for 15 minutes, unlike one that has moved or fails
    interval: 1m
    input_series:
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", instance="a", projection="paused"}', values: "0x4 NaN+0x30" }
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", instance="c", projection="lost"}', values: "0x4 stale" }
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", instance="a", projection="moved"}', values: "0x4 NaN+0x30" }
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", instance="b", projection="moved"}', values: "_x6 0x30" }
      - { series: 'pekko_raft_journal_projection_lag_seconds{cluster="shop", instance="a", projection="failing"}', values: "NaN+0x30" }
      - { series: 'pekko_raft_journal_projection_stalled_seconds{cluster="shop", instance="a", projection="failing"}', values: "0+60x30" }
    alert_rule_test:
      - { eval_time: 15m, alertname: RaftProjectionNotRunning }
      - eval_time: 25m
        alertname: RaftProjectionNotRunning
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, projection: paused }
            exp_annotations:
              summary: "shop: the projection paused does not seem to run on any node"
              description: "`raft journal projections` says whether it is paused. If it was removed on purpose, silence this alert for a day"
          - exp_labels: { severity: warning, cluster: shop, projection: lost }
            exp_annotations:
              summary: "shop: the projection lost does not seem to run on any node"
              description: "`raft journal projections` says whether it is paused. If it was removed on purpose, silence this alert for a day"
  - name: a process has had unhealthy groups for two minutes, including those without meters of their own
    interval: 1m
    input_series:
      - { series: 'pekko_raft_groups{cluster="shop", node="a", condition="leaderless"}', values: "0x3 9 0 2x30" }
    alert_rule_test:
      - { eval_time: 4m30s, alertname: RaftGroupsUnhealthy }
      - eval_time: 25m
        alertname: RaftGroupsUnhealthy
        exp_alerts:
          - exp_labels: { severity: warning, cluster: shop, node: a, condition: leaderless }
            exp_annotations:
              summary: "shop: a has groups that are leaderless"
              description: "`raft groups` names them: see docs/many-groups.md"
  - name: an exception has stopped a singleton, until its node is restarted
    interval: 1m
    input_series:
      - { series: 'pekko_raft_singletons_failed{cluster="shop", instance="a"}', values: "0x4 1x10 0x10" }
      - { series: 'pekko_raft_singletons_failed{cluster="shop", instance="b"}', values: "0x30" }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftSingletonFailed }
      - eval_time: 6m
        alertname: RaftSingletonFailed
        exp_alerts:
          - exp_labels: { severity: critical, cluster: shop, instance: a }
            exp_annotations:
              summary: "shop: a singleton works nowhere, as seen on a"
              description: "`raft health` names it, and says what to do: see docs/singleton.md"
      - { eval_time: 20m, alertname: RaftSingletonFailed }

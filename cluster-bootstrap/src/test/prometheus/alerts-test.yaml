# What docs/operations/alerts.yaml says, and when: promtool test rules alerts-test.yaml
rule_files: [../../../../docs/operations/alerts.yaml]
evaluation_interval: 15s
tests:
  - name: an election is no alert, a lost majority is
    interval: 15s
    input_series:
      - { series: 'pekko_raft_leads{group="kv", node="a"}', values: "1 0 0x20" }
      - { series: 'pekko_raft_leads{group="kv", node="b"}', values: "0 0 1x7 stale" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftNoLeader }
      - eval_time: 5m
        alertname: RaftNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, group: kv }
            exp_annotations:
              summary: Nobody leads kv, so its commands fail
              description: "`bin/raft why` says what is missing: docs/operations/troubleshoot.md"
  - name: a killed member is told of by its leader, also by the next one
    interval: 15s
    input_series:
      - { series: 'pekko_raft_member_answers{group="kv", node="a", member="b"}', values: "1x4 stale" }
      - { series: 'pekko_raft_member_answers{group="kv", node="a", member="c"}', values: "1 0x3 stale" }
      - { series: 'pekko_raft_member_answers{group="kv", node="b", member="c"}', values: "_x5 0x20" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftMemberSilent }
      - eval_time: 3m
        alertname: RaftMemberSilent
        exp_alerts:
          - exp_labels: { severity: warning, group: kv, member: c }
            exp_annotations:
              summary: "kv: member c does not answer its leader"
              description: The group can lose fewer others until it does, or is replaced
  - name: the first alarm is told of, and is over after a while
    interval: 15s
    input_series:
      - { series: 'pekko_raft_alarms_total{group="kv", node="a"}', values: "0x8 1x80" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftAlarm }
      - eval_time: 3m
        alertname: RaftAlarm
        exp_alerts:
          - exp_labels: { severity: critical, group: kv, node: a }
            exp_annotations:
              summary: "kv: member a has raised an alarm"
              description: Its log says why, such as a snapshot that cannot be written, or a member that breaks the protocol
      - { eval_time: 19m, alertname: RaftAlarm }
  - name: a member with a reason, and a log without room
    interval: 15s
    input_series:
      - { series: 'pekko_raft_well{group="kv", node="a"}', values: "1x4 0x20" }
      - { series: 'pekko_raft_queue{group="kv", node="a", queue="log"}', values: "10x4 90x20" }
      - { series: 'pekko_raft_queue_limit{group="kv", node="a", queue="log"}', values: "100x24" }
    alert_rule_test:
      - { eval_time: 2m, alertname: RaftMemberNotWell }
      - { eval_time: 2m, alertname: RaftQueueFilling }
      - eval_time: 5m
        alertname: RaftMemberNotWell
        exp_alerts:
          - exp_labels: { severity: warning, group: kv, node: a }
            exp_annotations:
              summary: "kv: member a is not well"
              description: "`bin/raft why a` says why"
      - eval_time: 5m
        alertname: RaftQueueFilling
        exp_alerts:
          - exp_labels: { severity: warning, group: kv, node: a, queue: log }
            exp_annotations:
              summary: "kv: 90% of the room for log is taken at member a"
              description: When it is full, requests are refused as Overloaded

# Alerts for Prometheus, which finds them by rule_files. They suit scrapes every 15 seconds, or more often.
groups:
  - name: pekko-raft
    rules:
      - alert: RaftNoLeader
        expr: max by (group) (pekko_raft_leads) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Nobody leads {{ $labels.group }}, so its commands fail
          description: "`bin/raft why` says what is missing: docs/operations/troubleshoot.md"
      - alert: RaftAlarm
        expr: increase(pekko_raft_alarms_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.group }}: member {{ $labels.node }} has raised an alarm"
          description: Its log says why, such as a snapshot that cannot be written, or a member that breaks the protocol
      - alert: RaftMemberSilent
        expr: max by (group, member) (pekko_raft_member_answers) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.group }}: member {{ $labels.member }} does not answer its leader"
          description: The group can lose fewer others until it does, or is replaced
      - alert: RaftMemberNotWell
        expr: pekko_raft_well == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.group }}: member {{ $labels.node }} is not well"
          description: "`bin/raft why {{ $labels.node }}` says why"
      - alert: RaftQueueFilling
        expr: pekko_raft_queue / pekko_raft_queue_limit > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.group }}: {{ $value | humanizePercentage }} of the room for {{ $labels.queue }} is taken at member {{ $labels.node }}"
          description: When it is full, requests are refused as Overloaded

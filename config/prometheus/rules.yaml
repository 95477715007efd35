apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: spawnery
  namespace: spawnery-system
  labels:
    app.kubernetes.io/name: spawnery-operator
spec:
  groups:
  - name: spawnery
    rules:
    # These two cover every Error of kubectl spawnery status. They omit the cases that a more specific alert covers.
    - alert: SpawneryOutage
      expr: |
        max by (namespace, kind, group) (spawnery_outage) == 1
          unless on (namespace, group) spawnery_servergroup_unjoinable == 1
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: Players cannot join {{ $labels.kind }}{{ with $labels.group }} {{ . }}{{ end }} in {{ $labels.namespace }}
        description: For the cause, run kubectl spawnery status -n {{ $labels.namespace }}
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryoutage
    - alert: SpawneryError
      expr: |
        max by (namespace, kind, group) (spawnery_errors) > 0
          unless on (namespace, group) (
            spawnery_outage == 1 or spawnery_servergroup_unjoinable == 1 or spawnery_servergroup_degraded == 1
              or spawnery_servergroup_crashing == 1 or spawnery_network_join_rules_enforced == 0
          )
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: '{{ $labels.kind }}{{ with $labels.group }} {{ . }}{{ end }} in {{ $labels.namespace }} has an error'
        description: For the cause, run kubectl spawnery status -n {{ $labels.namespace }}
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryerror
    # Fires hours before SpawneryGroupDegraded, which then replaces it.
    - alert: SpawneryWorldDoesNotStart
      expr: |
        spawnery_servergroup_consecutive_failures{type="Persistent"} >= 1
          unless on (namespace, group) spawnery_servergroup_degraded{type="Persistent"} == 1
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: A server of {{ $labels.group }} in {{ $labels.namespace }} fails to start
        description: >-
          Servers of the Persistent group {{ $labels.group }} in namespace {{ $labels.namespace }} have failed to start
          {{ $value }} times in a row. The group stops after six attempts, which are 65 minutes apart by default.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotstart
    # For a wake that waits without failing. The alerts for failed starts replace it.
    - alert: SpawneryWorldDoesNotWake
      expr: |
        max by (namespace, group) (spawnery_servergroup_longest_wake_seconds) > 15 * 60
          unless on (namespace, group) spawnery_servergroup_consecutive_failures >= 1
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: A world of {{ $labels.group }} in {{ $labels.namespace }} does not wake
        description: >-
          A world of {{ $labels.group }} in namespace {{ $labels.namespace }} must run, and has had no Ready server for 15 minutes.
          The group's status.worlds names it.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotwake
    - alert: SpawneryGroupDegraded
      expr: spawnery_servergroup_degraded == 1
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: '{{ $labels.group }} in {{ $labels.namespace }} no longer starts servers'
        description: >-
          Servers of the {{ $labels.type }} group {{ $labels.group }} in namespace {{ $labels.namespace }} have failed to start
          six times in a row. Unless it has slowRetrySeconds, the group creates no servers until you edit or retry it. Running servers are kept.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerygroupdegraded
    - alert: SpawneryServersCrash
      expr: spawnery_servergroup_crashing == 1
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: Servers of {{ $labels.group }} in {{ $labels.namespace }} keep crashing
        description: >-
          Servers of {{ $labels.group }} in namespace {{ $labels.namespace }} have crashed or frozen repeatedly after they were Ready.
          They are still started again. The command kubectl spawnery why lists the causes.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryserverscrash
    - alert: SpawneryPlayersCannotJoin
      expr: spawnery_servergroup_unjoinable == 1
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: 'Players cannot join a server of {{ $labels.group }} in {{ $labels.namespace }}: {{ $labels.reason }}'
        description: >-
          A server of {{ $labels.group }} in namespace {{ $labels.namespace }} is Ready, but players cannot reach it.
          The group's Joinable condition names the server and the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryplayerscannotjoin
    # A namespace without data from a day ago is treated as having had no orphaned claims.
    - alert: SpawneryOrphanedClaimsGrow
      expr: |
        sum by (namespace) (spawnery_orphaned_claims)
          > (
            sum by (namespace) (max_over_time(spawnery_orphaned_claims[1h] offset 1d))
              or
            sum by (namespace) (spawnery_orphaned_claims) * 0
          )
      for: 1h
      labels:
        severity: info
      annotations:
        summary: The number of orphaned claims in {{ $labels.namespace }} has increased
        description: >-
          {{ $value }} claims in namespace {{ $labels.namespace }} are not needed by any server or group, which is more
          than a day ago. They use storage until you delete them.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryorphanedclaimsgrow
    # Require three failures, because a single player may have a bad connection.
    - alert: SpawnerySessionServerFails
      expr: |
        sum by (namespace, group) (increase(spawnery_proxy_logins_total{outcome=~"session_server_.+"}[5m])) >= 3
          and
        sum by (namespace, group) (increase(spawnery_proxy_logins_total{outcome=~"session_server_.+"}[5m]))
          > sum by (namespace, group) (increase(spawnery_proxy_logins_total{outcome="in"}[5m]))
      for: 2m
      labels:
        severity: critical
      annotations:
        summary: Players cannot log in at {{ $labels.group }} in {{ $labels.namespace }}
        description: >-
          Most logins at the proxies of {{ $labels.group }} in namespace {{ $labels.namespace }} fail because the session
          server does not authenticate the players. Connected players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerysessionserverfails
    - alert: SpawneryProxyPanicked
      expr: sum by (namespace, group, pod) (increase(spawnery_proxy_panics_total[15m])) > 0
      labels:
        severity: warning
      annotations:
        summary: A proxy of {{ $labels.group }} in {{ $labels.namespace }} has recovered from a panic
        description: A bug ended a connection or a request at the proxy {{ $labels.pod }}. Other players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryproxypanicked
    # The metric falls when a pod ends, so it is compared with its lowest recent value.
    - alert: SpawneryAgentPanicked
      expr: max by (namespace, group) (spawnery_agent_panics - min_over_time(spawnery_agent_panics[15m])) > 0
      labels:
        severity: warning
      annotations:
        summary: An agent of {{ $labels.group }} in {{ $labels.namespace }} has recovered from a panic
        description: A bug ended a connection or a request at an agent of {{ $labels.group }}. Other players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryagentpanicked
    - alert: SpawneryExternalServerDown
      expr: max by (namespace, group) (spawnery_externalserver_joinable) == 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Players cannot join the ExternalServer {{ $labels.group }} in {{ $labels.namespace }}
        description: >-
          The ExternalServer {{ $labels.group }} in namespace {{ $labels.namespace }} has taken no players for five minutes.
          Its conditions Ready and Joinable give the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryexternalserverdown
    # Where many worlds sleep, some player always waits for a wake. The second part leaves those players out.
    - alert: SpawneryPlayersWait
      expr: |
        sum by (namespace, group) (spawnery_proxy_players_held) > 0
          unless on (namespace)
        sum by (namespace) (spawnery_proxy_players_held) <= sum by (namespace) (
          spawnery_servergroup_waiting_players and on (namespace, group) spawnery_servergroup_worlds{state="Waking"} > 0
        )
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Players are waiting for a seat at {{ $labels.group }} in {{ $labels.namespace }}
        description: >-
          {{ $value }} players at the proxies of {{ $labels.group }} in namespace {{ $labels.namespace }} are waiting for a seat.
          There have been waiting players for ten minutes.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryplayerswait
    # The first part finds one of several installations. The second part keeps firing if no manager is known at all.
    - alert: SpawneryManagerMissing
      expr: |
        group by (namespace) (max_over_time(spawnery_manager_leader[1d]))
          unless on (namespace) spawnery_manager_leader == 1
        or absent_over_time(spawnery_manager_leader[1d])
      for: 5m
      labels:
        severity: critical
      annotations:
        summary: No Spawnery manager is the leader{{ with $labels.namespace }} in {{ . }}{{ end }}
        description: >-
          Prometheus has not scraped a leading manager for five minutes. Without one, players can still join,
          but no server or proxy is created, replaced or drained.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerymanagermissing
    # A pin is deliberate and does not alert. A boost above the ceiling alerts only while seats are short too.
    - alert: SpawneryCeilingHoldsDemandBack
      expr: |
        max by (namespace, group) (
          spawnery_servergroup_withheld_servers{cause="demand"} > 0
            or
          spawnery_servergroup_withheld_servers{cause="boost"} > 0
            and on (namespace, group)
          spawnery_servergroup_free_seats < spawnery_servergroup_spare_seats + spawnery_servergroup_waiting_players
        )
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: '{{ $labels.group }} in {{ $labels.namespace }} needs more servers than maxReplicas allows'
        description: >-
          The group {{ $labels.group }} in namespace {{ $labels.namespace }} has been short of free seats for ten minutes.
          It would have {{ $value }} more servers without scaling.maxReplicas.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryceilingholdsdemandback
    - alert: SpawneryDrainPastDeadline
      expr: |
        sum by (namespace, group) (increase(spawnery_drains_total{outcome="timed_out"}[15m])) > 0
          or
        max by (namespace, group) (spawnery_servergroup_overdue_drains) > 0
      for: 2m
      labels:
        severity: warning
      annotations:
        summary: A drain of {{ $labels.group }} in {{ $labels.namespace }} has passed its deadline
        description: >-
          A server or proxy of {{ $labels.group }} in namespace {{ $labels.namespace }} was not known to be empty after
          drain.timeoutSeconds. Its remaining players are disconnected when its pod stops.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrainpastdeadline
    - alert: SpawneryJoinRulesNotEnforced
      expr: min by (namespace, network) (spawnery_network_join_rules_enforced) == 0
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: Some JoinRules of {{ $labels.network }} in {{ $labels.namespace }} are not enforced
        description: >-
          Banned players may be able to join the network {{ $labels.network }} in namespace {{ $labels.namespace }}.
          The Network's condition JoinRulesEnforced gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryjoinrulesnotenforced
    # The manager replaces a certificate 30 days before it expires, so this fires after two days of failures.
    - alert: SpawneryCertificateExpires
      expr: min by (namespace, certificate) (spawnery_certificate_expiration_timestamp_seconds) - time() < 28 * 86400
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: The manager in {{ $labels.namespace }} has not renewed its {{ $labels.certificate }} certificate
        description: >-
          The {{ $labels.certificate }} certificate of the manager in namespace {{ $labels.namespace }} has less than 28 days left.
          After it has expired, agents and proxies cannot connect to the manager.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerycertificateexpires
    - alert: SpawneryBackupFailed
      expr: |
        max by (namespace, group, ordinal) (
          spawnery_world_backup_last_failure_timestamp_seconds > spawnery_world_backup_last_success_timestamp_seconds
        )
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The last backup of {{ $labels.group }}-{{ $labels.ordinal }} in {{ $labels.namespace }} failed
        description: >-
          The last backup of ordinal {{ $labels.ordinal }} of {{ $labels.group }} in namespace {{ $labels.namespace }} failed.
          The group's condition BackedUp gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerybackupfailed
    # The manager computes the due time from the schedule, so this fits any schedule and a world without a backup.
    # While other worlds of the group get their backups, a world may wait for its turn for a day.
    - alert: SpawneryBackupOverdue
      expr: |
        time() - min by (namespace, group, ordinal) (spawnery_world_backup_due_timestamp_seconds > 0) > 24 * 3600
        or (
          time() - min by (namespace, group, ordinal) (spawnery_world_backup_due_timestamp_seconds > 0) > 2 * 3600
          unless on (namespace, group) time() - spawnery_world_backup_last_success_timestamp_seconds < 2 * 3600
        )
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The backup of {{ $labels.group }}-{{ $labels.ordinal }} in {{ $labels.namespace }} is overdue
        description: >-
          A scheduled backup of ordinal {{ $labels.ordinal }} of {{ $labels.group }} in namespace {{ $labels.namespace }} was due
          more than two hours ago, and no backup has succeeded since.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerybackupoverdue
    - alert: SpawneryDrillFailed
      expr: max by (namespace, group, ordinal) (spawnery_world_drill_failed) == 1
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The last drill of {{ $labels.group }}-{{ $labels.ordinal }} in {{ $labels.namespace }} failed
        description: >-
          The newest snapshot of ordinal {{ $labels.ordinal }} of {{ $labels.group }} in namespace {{ $labels.namespace }} may not be
          restorable. The group's condition Restorable gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrillfailed
    - alert: SpawneryDrillOverdue
      expr: |
        time() - min by (namespace, group, ordinal) (spawnery_world_drill_due_timestamp_seconds > 0) > 144 * 3600
        or (
          time() - min by (namespace, group, ordinal) (spawnery_world_drill_due_timestamp_seconds > 0) > 12 * 3600
          unless on (namespace, group) time() - spawnery_world_drill_last_success_timestamp_seconds < 12 * 3600
        )
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: The drill of {{ $labels.group }}-{{ $labels.ordinal }} in {{ $labels.namespace }} is overdue
        description: >-
          A scheduled drill of ordinal {{ $labels.ordinal }} of {{ $labels.group }} in namespace {{ $labels.namespace }} was due
          more than 12 hours ago, and no drill has had a result since.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrilloverdue
    - alert: SpawneryScheduleInvalid
      expr: max by (namespace, group, field) (spawnery_servergroup_invalid_schedule) == 1
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: A schedule of {{ $labels.group }} in {{ $labels.namespace }} is invalid
        description: >-
          The schedule or the time zone in spec.{{ $labels.field }} of {{ $labels.group }} in namespace {{ $labels.namespace }}
          is invalid, so it is never due.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryscheduleinvalid
    - alert: SpawneryDiskNearlyFull
      expr: max by (namespace, group) (spawnery_servergroup_disk_used_percent) >= 90
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: A disk of {{ $labels.group }} in {{ $labels.namespace }} is nearly full
        description: >-
          The disk of a world of {{ $labels.group }} in namespace {{ $labels.namespace }} is {{ $value }}% full, and a full disk makes saves fail.
          The group's condition StorageResize names the world and the remedy.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydisknearlyfull

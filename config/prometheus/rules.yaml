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
    # Hours before SpawneryGroupDegraded, which takes its place.
    - alert: SpawneryWorldDoesNotStart
      expr: |
        spawnery_servergroup_consecutive_failures{type="Persistent"} >= 1
          unless on (namespace, group) spawnery_servergroup_degraded{type="Persistent"} == 1
      for: 1m
      labels:
        severity: warning
      annotations:
        summary: A world of {{ $labels.group }} in {{ $labels.namespace }} does not start
        description: >-
          Starts of the persistent group {{ $labels.group }} in namespace {{ $labels.namespace }} have failed
          {{ $value }} times in a row. It is tried six times, at the defaults 65 minutes apart, and then no more.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotstart
    - alert: SpawneryGroupDegraded
      expr: spawnery_servergroup_degraded == 1
      for: 1m
      labels:
        severity: critical
      annotations:
        summary: '{{ $labels.group }} in {{ $labels.namespace }} has given up starting servers'
        description: >-
          Six starts in a row of the group {{ $labels.group }} ({{ $labels.type }}) in namespace {{ $labels.namespace }}
          have failed. It makes no server before a person acts; what runs is kept.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerygroupdegraded
    # A namespace that nobody watched a day ago counts as one that had none.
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
        summary: Orphaned claims grow in {{ $labels.namespace }}
        description: >-
          {{ $value }} claims in namespace {{ $labels.namespace }} have no server and no group that requires them, which is more
          than a day ago. They cost storage until a person removes them.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryorphanedclaimsgrow
    # Few logins say nothing: one player's line may be broken.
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
          server does not say who the players are. Whoever is in plays on.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerysessionserverfails
    - alert: SpawneryPlayersWait
      expr: sum by (namespace, group) (spawnery_proxy_players_held) > 0
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: Players wait for a place at {{ $labels.group }} in {{ $labels.namespace }}
        description: >-
          {{ $value }} players at the proxies of {{ $labels.group }} in namespace {{ $labels.namespace }} have no server, and
          there has been somebody without one for ten minutes.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryplayerswait

# What promtool plays for the rules of config/prometheus/rules.yaml. A sample a
# minute; aXb is: b times more, by a each.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: a world that fails once is told of at once, and its end is too
  interval: 1m
  input_series:
  - series: spawnery_servergroup_consecutive_failures{namespace="minecraft",group="survival",type="Persistent"}
    values: 0x4 1x64 0x30
  - series: spawnery_servergroup_degraded{namespace="minecraft",group="survival",type="Persistent"}
    values: 0x99
  alert_rule_test:
  - {eval_time: 4m, alertname: SpawneryWorldDoesNotStart}
  - eval_time: 7m
    alertname: SpawneryWorldDoesNotStart
    exp_alerts: &world
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, type: Persistent}
      exp_annotations:
        summary: A server of survival in minecraft fails to start
        description: >-
          Servers of the Persistent group survival in namespace minecraft have failed to start
          1 times in a row. The group stops after six attempts, which are 65 minutes apart by default.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotstart
  - {eval_time: 60m, alertname: SpawneryWorldDoesNotStart, exp_alerts: *world}
  - {eval_time: 75m, alertname: SpawneryWorldDoesNotStart}
  - {eval_time: 75m, alertname: SpawneryGroupDegraded}

- name: repeated crashes alert until their series ends
  interval: 1m
  input_series:
  - series: spawnery_servergroup_crashing{namespace="minecraft",group="hub"}
    values: 0x4 1x9 0x5
  alert_rule_test:
  - {eval_time: 4m, alertname: SpawneryServersCrash}
  - eval_time: 7m
    alertname: SpawneryServersCrash
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: hub}
      exp_annotations:
        summary: Servers of hub in minecraft keep crashing
        description: >-
          Servers of hub in namespace minecraft have crashed or frozen repeatedly after they were Ready.
          They are still started again. The command kubectl spawnery why lists the causes.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryserverscrash
  - {eval_time: 16m, alertname: SpawneryServersCrash}

- name: an unsupported version alerts, and a short loss of connections does not
  interval: 1m
  input_series:
  - {series: 'spawnery_servergroup_unjoinable{namespace="minecraft",group="survival",reason="VersionUnsupported"}', values: 1x9 0x5}
  - {series: 'spawnery_servergroup_unjoinable{namespace="minecraft",group="hub",reason="Unreachable"}', values: 0x3 1 1 0x9}
  alert_rule_test:
  - eval_time: 5m
    alertname: SpawneryPlayersCannotJoin
    exp_alerts:
    - exp_labels: {severity: critical, namespace: minecraft, group: survival, reason: VersionUnsupported}
      exp_annotations:
        summary: 'Players cannot join a server of survival in minecraft: VersionUnsupported'
        description: >-
          A server of survival in namespace minecraft is Ready, but players cannot reach it.
          The group's Joinable condition names the server and the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryplayerscannotjoin
  - {eval_time: 12m, alertname: SpawneryPlayersCannotJoin}

- name: worlds that sleep and wake one after another cause no alert
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_servergroup_worlds{namespace="minecraft",group="islands",state="Asleep"}', values: 990x40}
  - {series: 'spawnery_servergroup_worlds{namespace="minecraft",group="islands",state="Waking"}', values: 2x40}
  - {series: 'spawnery_servergroup_longest_wake_seconds{namespace="minecraft",group="islands"}', values: 540x40}
  - {series: 'spawnery_servergroup_waiting_players{namespace="minecraft",group="islands"}', values: 2x40}
  - {series: 'spawnery_proxy_players_held{namespace="minecraft",group="edge",pod="a"}', values: 2x40}
  - {series: 'spawnery_world_backup_last_success_timestamp_seconds{namespace="minecraft",group="islands",ordinal="0"}', values: 1x40}
  - {series: 'spawnery_world_backup_due_timestamp_seconds{namespace="minecraft",group="islands",ordinal="0"}', values: 0x40}
  promql_expr_test:
  - {expr: ALERTS, eval_time: 30m}

- name: a wake does not hide the players who wait for another group
  interval: 1m
  input_series:
  - {series: 'spawnery_servergroup_worlds{namespace="minecraft",group="islands",state="Waking"}', values: 1x20}
  - {series: 'spawnery_servergroup_waiting_players{namespace="minecraft",group="islands"}', values: 1x20}
  - {series: 'spawnery_servergroup_waiting_players{namespace="minecraft",group="hub"}', values: 1x20}
  - {series: 'spawnery_proxy_players_held{namespace="minecraft",group="edge",pod="a"}', values: 2x20}
  promql_expr_test:
  - expr: count(ALERTS{alertname="SpawneryPlayersWait",alertstate="firing"})
    eval_time: 15m
    exp_samples: [{labels: '{}', value: 1}]

- name: a wake that hangs alerts until a start fails
  interval: 1m
  input_series:
  - {series: 'spawnery_servergroup_longest_wake_seconds{namespace="minecraft",group="islands"}', values: 0+60x40}
  - {series: 'spawnery_servergroup_consecutive_failures{namespace="minecraft",group="islands",type="Persistent"}', values: 0x24 1x15}
  alert_rule_test:
  - {eval_time: 15m, alertname: SpawneryWorldDoesNotWake}
  - eval_time: 18m
    alertname: SpawneryWorldDoesNotWake
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: islands}
      exp_annotations:
        summary: A world of islands in minecraft does not wake
        description: >-
          A world of islands in namespace minecraft must run, and has had no Ready server for 15 minutes.
          The group's status.worlds names it.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotwake
  - {eval_time: 30m, alertname: SpawneryWorldDoesNotWake}

- name: a lobby that fails is no world
  interval: 1m
  input_series:
  - series: spawnery_servergroup_consecutive_failures{namespace="minecraft",group="lobby",type="Ephemeral"}
    values: 3x20
  alert_rule_test:
  - {eval_time: 15m, alertname: SpawneryWorldDoesNotStart}

- name: a group that gives up has one alert, and another group of its name elsewhere keeps its own
  interval: 1m
  input_series:
  - series: spawnery_servergroup_consecutive_failures{namespace="minecraft",group="survival",type="Persistent"}
    values: 6x20
  - series: spawnery_servergroup_degraded{namespace="minecraft",group="survival",type="Persistent"}
    values: 1x20
  - series: spawnery_servergroup_consecutive_failures{namespace="staging",group="survival",type="Persistent"}
    values: 2x20
  - series: spawnery_servergroup_degraded{namespace="staging",group="survival",type="Persistent"}
    values: 0x20
  alert_rule_test:
  - eval_time: 10m
    alertname: SpawneryWorldDoesNotStart
    exp_alerts:
    - exp_labels: {severity: warning, namespace: staging, group: survival, type: Persistent}
      exp_annotations:
        summary: A server of survival in staging fails to start
        description: >-
          Servers of the Persistent group survival in namespace staging have failed to start
          2 times in a row. The group stops after six attempts, which are 65 minutes apart by default.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryworlddoesnotstart
  - eval_time: 10m
    alertname: SpawneryGroupDegraded
    exp_alerts:
    - exp_labels: {severity: critical, namespace: minecraft, group: survival, type: Persistent}
      exp_annotations:
        summary: survival in minecraft no longer starts servers
        description: >-
          Servers of the Persistent group survival in namespace minecraft have failed to start
          six times in a row. Unless it has slowRetrySeconds, the group creates no servers until you edit or retry it. Running servers are kept.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerygroupdegraded

- name: orphans that were there a day ago are no news, and one more is
  interval: 2m
  input_series:
  - series: spawnery_orphaned_claims{namespace="minecraft",group="survival"}
    values: 2x750 3x1500
  - series: spawnery_orphaned_claims{namespace="minecraft",group="gone"}
    values: 1x2250
  - series: spawnery_orphaned_claims{namespace="quiet",group="survival"}
    values: 0x2250
  alert_rule_test:
  - {eval_time: 24h50m, alertname: SpawneryOrphanedClaimsGrow}
  - eval_time: 27h
    alertname: SpawneryOrphanedClaimsGrow
    exp_alerts:
    - exp_labels: {severity: info, namespace: minecraft}
      exp_annotations:
        summary: The number of orphaned claims in minecraft has increased
        description: >-
          4 claims in namespace minecraft are not needed by any server or group, which is more
          than a day ago. They use storage until you delete them.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryorphanedclaimsgrow
  - {eval_time: 60h, alertname: SpawneryOrphanedClaimsGrow}

- name: what nobody watched a day ago counts as new
  interval: 2m
  input_series:
  - series: spawnery_orphaned_claims{namespace="minecraft",group="survival"}
    values: 2x2250
  alert_rule_test:
  - {eval_time: 30m, alertname: SpawneryOrphanedClaimsGrow}
  - eval_time: 5h
    alertname: SpawneryOrphanedClaimsGrow
    exp_alerts:
    - exp_labels: {severity: info, namespace: minecraft}
      exp_annotations:
        summary: The number of orphaned claims in minecraft has increased
        description: >-
          2 claims in namespace minecraft are not needed by any server or group, which is more
          than a day ago. They use storage until you delete them.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryorphanedclaimsgrow
  - {eval_time: 25h, alertname: SpawneryOrphanedClaimsGrow}

- name: an orphan that is removed is no growth
  interval: 2m
  input_series:
  - series: spawnery_orphaned_claims{namespace="minecraft",group="survival"}
    values: 5x750 4x1500
  alert_rule_test:
  - {eval_time: 27h, alertname: SpawneryOrphanedClaimsGrow}

- name: a session server that lets nobody in is told of, and its recovery ends it
  interval: 1m
  input_series:
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="edge",pod="a",outcome="session_server_unreachable"}
    values: 0x9 0+2x10 20x30
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="edge",pod="b",outcome="session_server_slow"}
    values: 0x50
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="edge",pod="a",outcome="in"}
    values: 0+3x9 27x10 27+3x30
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawnerySessionServerFails}
  - eval_time: 18m
    alertname: SpawnerySessionServerFails
    exp_alerts:
    - exp_labels: {severity: critical, namespace: minecraft, group: edge}
      exp_annotations:
        summary: Players cannot log in at edge in minecraft
        description: >-
          Most logins at the proxies of edge in namespace minecraft fail because the session
          server does not authenticate the players. Connected players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerysessionserverfails
  - {eval_time: 30m, alertname: SpawnerySessionServerFails}

- name: few failed logins, or few among many, are no alert
  interval: 1m
  input_series:
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="edge",pod="a",outcome="session_server_slow"}
    values: 0x4 0+1x1 1x20
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="gate",pod="a",outcome="session_server_limited"}
    values: 0+2x30
  - series: spawnery_proxy_logins_total{namespace="minecraft",group="gate",pod="a",outcome="in"}
    values: 0+20x30
  alert_rule_test:
  - {eval_time: 8m, alertname: SpawnerySessionServerFails}
  - {eval_time: 20m, alertname: SpawnerySessionServerFails}

- name: one panic is an alert for 15 minutes
  interval: 1m
  input_series:
  - series: spawnery_proxy_panics_total{namespace="minecraft",group="edge",pod="a"}
    values: 0x9 1x30
  - series: spawnery_proxy_panics_total{namespace="minecraft",group="edge",pod="b"}
    values: 0x40
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawneryProxyPanicked}
  - eval_time: 11m
    alertname: SpawneryProxyPanicked
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: edge, pod: a}
      exp_annotations:
        summary: A proxy of edge in minecraft has recovered from a panic
        description: A bug ended a connection or a request at the proxy a. Other players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryproxypanicked
  - {eval_time: 26m, alertname: SpawneryProxyPanicked}

- name: a panic of an agent is an alert for 15 minutes, and the end of its pod is none
  interval: 1m
  input_series:
  - series: spawnery_agent_panics{namespace="minecraft",group="hub",role="server"}
    values: 0x9 2x20 1x10
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawneryAgentPanicked}
  - eval_time: 11m
    alertname: SpawneryAgentPanicked
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: hub}
      exp_annotations:
        summary: An agent of hub in minecraft has recovered from a panic
        description: A bug ended a connection or a request at an agent of hub. Other players are not affected.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryagentpanicked
  - {eval_time: 26m, alertname: SpawneryAgentPanicked}
  - {eval_time: 33m, alertname: SpawneryAgentPanicked}

- name: an ExternalServer that stays down is an alert, and its restart is not
  interval: 1m
  input_series:
  - series: spawnery_externalserver_joinable{namespace="minecraft",group="modded"}
    values: 1x2 0x2 1x3 0x10 1x5
  alert_rule_test:
  - {eval_time: 5m, alertname: SpawneryExternalServerDown}
  - eval_time: 16m
    alertname: SpawneryExternalServerDown
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: modded}
      exp_annotations:
        summary: Players cannot join the ExternalServer modded in minecraft
        description: The ExternalServer modded in namespace minecraft has taken no players for five minutes. Its conditions Ready and Joinable give the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryexternalserverdown
  - {eval_time: 23m, alertname: SpawneryExternalServerDown}

- name: players who wait for long are told of, a moment's wait is not
  interval: 1m
  input_series:
  - series: spawnery_proxy_players_held{namespace="minecraft",group="edge",pod="a"}
    values: 3x4 0x5 2x20 0x10
  - series: spawnery_proxy_players_held{namespace="minecraft",group="edge",pod="b"}
    values: 0x10 1x20 0x10
  alert_rule_test:
  - {eval_time: 12m, alertname: SpawneryPlayersWait}
  - eval_time: 22m
    alertname: SpawneryPlayersWait
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: edge}
      exp_annotations:
        summary: Players are waiting for a seat at edge in minecraft
        description: >-
          3 players at the proxies of edge in namespace minecraft are waiting for a seat.
          There have been waiting players for ten minutes.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryplayerswait
  - {eval_time: 36m, alertname: SpawneryPlayersWait}

- name: a missing leader alerts, but a change of leader does not
  interval: 1m
  input_series:
  - series: spawnery_manager_leader{namespace="spawnery-system",pod="a"}
    values: 1x9 stale
  - series: spawnery_manager_leader{namespace="spawnery-system",pod="b"}
    values: 0x11 1x18 0x20
  - series: spawnery_manager_leader{namespace="team",pod="c"}
    values: 1x39 stale
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawneryManagerMissing}
  - {eval_time: 11m, alertname: SpawneryManagerMissing}
  - {eval_time: 20m, alertname: SpawneryManagerMissing}
  - eval_time: 38m
    alertname: SpawneryManagerMissing
    exp_alerts:
    - &missing
      exp_labels: {severity: critical, namespace: spawnery-system}
      exp_annotations:
        summary: No Spawnery manager is the leader in spawnery-system
        description: &missingText >-
          Prometheus has not scraped a leading manager for five minutes. Without one, players can still join,
          but no server or proxy is created, replaced or drained.
        runbook_url: &missingRunbook https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerymanagermissing
  - eval_time: 46m
    alertname: SpawneryManagerMissing
    exp_alerts:
    - *missing
    - exp_labels: {severity: critical, namespace: team}
      exp_annotations: {summary: No Spawnery manager is the leader in team, description: *missingText, runbook_url: *missingRunbook}

- name: a manager that was never scraped is missing
  interval: 1m
  alert_rule_test:
  - {eval_time: 4m, alertname: SpawneryManagerMissing}
  - eval_time: 6m
    alertname: SpawneryManagerMissing
    exp_alerts:
    - exp_labels: {severity: critical}
      exp_annotations: {summary: No Spawnery manager is the leader, description: *missingText, runbook_url: *missingRunbook}

- name: demand above maxReplicas alerts across a change of leader, but a pin, a rollout or a short peak does not
  interval: 1m
  input_series:
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="hub",cause="demand",pod="a"}
    values: 2x5 stale
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="hub",cause="demand",pod="b"}
    values: _x6 2x8 0x10
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="peak",cause="demand"}
    values: 0x4 1x7 0x10
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="closed",cause="pin"}
    values: 1x30
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="updating",cause="rollout"}
    values: 1x30
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawneryCeilingHoldsDemandBack}
  - eval_time: 11m
    alertname: SpawneryCeilingHoldsDemandBack
    exp_alerts: &ceiling
    - exp_labels: {severity: warning, namespace: minecraft, group: hub}
      exp_annotations:
        summary: hub in minecraft needs more servers than maxReplicas allows
        description: >-
          The group hub in namespace minecraft has been short of free seats for ten minutes.
          It would have 2 more servers without scaling.maxReplicas.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryceilingholdsdemandback
  - {eval_time: 16m, alertname: SpawneryCeilingHoldsDemandBack}

- name: a boost above maxReplicas alerts only while seats are short
  interval: 1m
  input_series:
  - series: spawnery_servergroup_withheld_servers{namespace="minecraft",group="hub",cause="boost"}
    values: 2x40
  - series: spawnery_servergroup_free_seats{namespace="minecraft",group="hub"}
    values: 10x19 9x20
  - series: spawnery_servergroup_spare_seats{namespace="minecraft",group="hub"}
    values: 10x40
  - series: spawnery_servergroup_waiting_players{namespace="minecraft",group="hub"}
    values: 0x40
  alert_rule_test:
  - {eval_time: 19m, alertname: SpawneryCeilingHoldsDemandBack}
  - {eval_time: 31m, alertname: SpawneryCeilingHoldsDemandBack, exp_alerts: *ceiling}

- name: the first drain that times out alerts, but other outcomes and a restart of the manager do not
  interval: 1m
  input_series:
  - series: spawnery_drains_total{namespace="minecraft",group="hub",role="server",outcome="timed_out"}
    values: 0x9 1x29 0x20
  - series: spawnery_drains_total{namespace="minecraft",group="hub",role="server",outcome="completed"}
    values: 0+1x60
  - series: spawnery_drains_total{namespace="minecraft",group="edge",role="proxy",outcome="interrupted"}
    values: 0+1x60
  alert_rule_test:
  - {eval_time: 9m, alertname: SpawneryDrainPastDeadline}
  - eval_time: 13m
    alertname: SpawneryDrainPastDeadline
    exp_alerts: &drain
    - exp_labels: {severity: warning, namespace: minecraft, group: hub}
      exp_annotations:
        summary: A drain of hub in minecraft has passed its deadline
        description: >-
          A server or proxy of hub in namespace minecraft was not known to be empty after
          drain.timeoutSeconds. Its remaining players are disconnected when its pod stops.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrainpastdeadline
  - {eval_time: 27m, alertname: SpawneryDrainPastDeadline}
  - {eval_time: 45m, alertname: SpawneryDrainPastDeadline}

- name: a drain that stays overdue alerts, but one late reconcile does not
  interval: 1m
  input_series:
  - series: spawnery_servergroup_overdue_drains{namespace="minecraft",group="hub"}
    values: 0 1 0x7 1x40
  alert_rule_test:
  - {eval_time: 1m, alertname: SpawneryDrainPastDeadline}
  - {eval_time: 4m, alertname: SpawneryDrainPastDeadline}
  - {eval_time: 45m, alertname: SpawneryDrainPastDeadline, exp_alerts: *drain}

# The test starts at the Unix time 0. The serving certificate has 28 days left after 30 minutes.
- name: a certificate that is not renewed alerts, but one that is due for renewal does not
  interval: 1m
  input_series:
  - series: spawnery_certificate_expiration_timestamp_seconds{namespace="spawnery-system",certificate="serving"}
    values: 2421000x59 7776000x10
  - series: spawnery_certificate_expiration_timestamp_seconds{namespace="spawnery-system",certificate="ca"}
    values: 2592000x70
  alert_rule_test:
  - {eval_time: 40m, alertname: SpawneryCertificateExpires}
  - eval_time: 50m
    alertname: SpawneryCertificateExpires
    exp_alerts:
    - exp_labels: {severity: warning, namespace: spawnery-system, certificate: serving}
      exp_annotations:
        summary: The manager in spawnery-system has not renewed its serving certificate
        description: >-
          The serving certificate of the manager in namespace spawnery-system has less than 28 days left.
          After it has expired, agents and proxies cannot connect to the manager.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerycertificateexpires
  - {eval_time: 62m, alertname: SpawneryCertificateExpires}

- name: rules that are not enforced alert after five minutes, and a short gap does not
  interval: 1m
  input_series:
  - series: spawnery_network_join_rules_enforced{namespace="minecraft",network="production"}
    values: 1x4 0x14 1x10
  - series: spawnery_network_join_rules_enforced{namespace="arcade",network="games"}
    values: 1x8 0x3 1x17
  alert_rule_test:
  - {eval_time: 8m, alertname: SpawneryJoinRulesNotEnforced}
  - eval_time: 12m
    alertname: SpawneryJoinRulesNotEnforced
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, network: production}
      exp_annotations:
        summary: Some JoinRules of production in minecraft are not enforced
        description: >-
          Banned players may be able to join the network production in namespace minecraft.
          The Network's condition JoinRulesEnforced gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryjoinrulesnotenforced
  - {eval_time: 21m, alertname: SpawneryJoinRulesNotEnforced}

- name: a failed backup alerts until a later one succeeds, also if it was the first
  interval: 1m
  input_series:
  - series: spawnery_world_backup_last_failure_timestamp_seconds{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x4 300x40
  - series: spawnery_world_backup_last_success_timestamp_seconds{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x19 1200x25
  - series: spawnery_world_backup_last_failure_timestamp_seconds{namespace="minecraft",group="survival",ordinal="1"}
    values: 0x45
  - series: spawnery_world_backup_last_success_timestamp_seconds{namespace="minecraft",group="survival",ordinal="1"}
    values: 0x45
  alert_rule_test:
  - {eval_time: 8m, alertname: SpawneryBackupFailed}
  - eval_time: 12m
    alertname: SpawneryBackupFailed
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, ordinal: "0"}
      exp_annotations:
        summary: The last backup of survival-0 in minecraft failed
        description: The last backup of ordinal 0 of survival in namespace minecraft failed. The group's condition BackedUp gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerybackupfailed
  - {eval_time: 21m, alertname: SpawneryBackupFailed}

- name: a backup is overdue two hours after its time, and one that is not due is not
  interval: 1m
  input_series:
  - series: spawnery_world_backup_due_timestamp_seconds{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x9 600x140 0x20
  - series: spawnery_world_backup_due_timestamp_seconds{namespace="minecraft",group="survival",ordinal="1"}
    values: 0x9 600x20 0x140
  alert_rule_test:
  - {eval_time: 130m, alertname: SpawneryBackupOverdue}
  - eval_time: 140m
    alertname: SpawneryBackupOverdue
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, ordinal: "0"}
      exp_annotations:
        summary: The backup of survival-0 in minecraft is overdue
        description: >-
          A scheduled backup of ordinal 0 of survival in namespace minecraft was due more than two hours ago,
          and no backup has succeeded since.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerybackupoverdue
  - {eval_time: 155m, alertname: SpawneryBackupOverdue}

- name: a backup that waits for its turn is overdue when the series stops, or after a day
  interval: 1m
  input_series:
  - series: spawnery_world_backup_due_timestamp_seconds{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x9 600x1500
  - series: spawnery_world_backup_last_success_timestamp_seconds{namespace="minecraft",group="survival",ordinal="1"}
    values: 0+60x300 18000x130 25920+60x1080
  alert_rule_test:
  - {eval_time: 420m, alertname: SpawneryBackupOverdue}
  - eval_time: 428m
    alertname: SpawneryBackupOverdue
    exp_alerts: &overdue
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, ordinal: "0"}
      exp_annotations:
        summary: The backup of survival-0 in minecraft is overdue
        description: >-
          A scheduled backup of ordinal 0 of survival in namespace minecraft was due more than two hours ago,
          and no backup has succeeded since.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerybackupoverdue
  - {eval_time: 1440m, alertname: SpawneryBackupOverdue}
  - {eval_time: 1460m, alertname: SpawneryBackupOverdue, exp_alerts: *overdue}

- name: a failed drill alerts until the next one passes
  interval: 1m
  input_series:
  - series: spawnery_world_drill_failed{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x4 1x14 0x10
  - series: spawnery_world_drill_failed{namespace="minecraft",group="survival",ordinal="1"}
    values: 0x30
  alert_rule_test:
  - {eval_time: 8m, alertname: SpawneryDrillFailed}
  - eval_time: 12m
    alertname: SpawneryDrillFailed
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, ordinal: "0"}
      exp_annotations:
        summary: The last drill of survival-0 in minecraft failed
        description: >-
          The newest snapshot of ordinal 0 of survival in namespace minecraft may not be restorable.
          The group's condition Restorable gives the cause.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrillfailed
  - {eval_time: 21m, alertname: SpawneryDrillFailed}

- name: a drill is overdue 12 hours after its time, and one that is not due is not
  interval: 1m
  input_series:
  - series: spawnery_world_drill_due_timestamp_seconds{namespace="minecraft",group="survival",ordinal="0"}
    values: 0x9 600x740 0x20
  - series: spawnery_world_drill_due_timestamp_seconds{namespace="minecraft",group="survival",ordinal="1"}
    values: 0x9 600x20 0x740
  alert_rule_test:
  - {eval_time: 730m, alertname: SpawneryDrillOverdue}
  - eval_time: 740m
    alertname: SpawneryDrillOverdue
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, ordinal: "0"}
      exp_annotations:
        summary: The drill of survival-0 in minecraft is overdue
        description: >-
          A scheduled drill of ordinal 0 of survival in namespace minecraft was due more than 12 hours ago,
          and no drill has had a result since.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydrilloverdue
  - {eval_time: 755m, alertname: SpawneryDrillOverdue}

- name: an invalid schedule alerts with its field
  interval: 1m
  input_series:
  - series: spawnery_servergroup_invalid_schedule{namespace="minecraft",group="survival",field="backup"}
    values: 1x20
  - series: spawnery_servergroup_invalid_schedule{namespace="minecraft",group="survival",field="scheduledRestart"}
    values: 0x20
  alert_rule_test:
  - {eval_time: 10m, alertname: SpawneryScheduleInvalid}
  - eval_time: 16m
    alertname: SpawneryScheduleInvalid
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival, field: backup}
      exp_annotations:
        summary: A schedule of survival in minecraft is invalid
        description: The schedule or the time zone in spec.backup of survival in namespace minecraft is invalid, so it is never due.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawneryscheduleinvalid

- name: a nearly full disk alerts until it is expanded
  interval: 1m
  input_series:
  - {series: 'spawnery_servergroup_disk_used_percent{namespace="minecraft",group="survival"}', values: 85x4 90x14 45x10}
  - {series: 'spawnery_servergroup_disk_used_percent{namespace="minecraft",group="islands"}', values: 89x30}
  alert_rule_test:
  - {eval_time: 8m, alertname: SpawneryDiskNearlyFull}
  - eval_time: 12m
    alertname: SpawneryDiskNearlyFull
    exp_alerts:
    - exp_labels: {severity: warning, namespace: minecraft, group: survival}
      exp_annotations:
        summary: A disk of survival in minecraft is nearly full
        description: >-
          The disk of a world of survival in namespace minecraft is 90% full, and a full disk makes saves fail.
          The group's condition StorageResize names the world and the remedy.
        runbook_url: https://github.com/spawnery/spawnery-operator/blob/main/docs/operations/monitoring.md#spawnerydisknearlyfull
  - {eval_time: 21m, alertname: SpawneryDiskNearlyFull}

- name: proxies that are not ready are one outage
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="ProxyGroup",group="edge"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="ProxyGroup",group="edge"}', values: 1x20 0x10}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 1m
    exp_samples: [{labels: '{alertname="SpawneryOutage"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryOutage"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

- name: a lobby without a Ready server is one outage, long before it is Degraded
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="ServerGroup",group="hub"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="ServerGroup",group="hub"}', values: 1x20 0x10}
  - {series: 'spawnery_servergroup_degraded{namespace="minecraft",group="hub",type="Ephemeral"}', values: 0x30}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 1m
    exp_samples: [{labels: '{alertname="SpawneryOutage"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryOutage"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

- name: a crashed sidecar fires only the specific alert
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="ServerGroup",group="survival"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="ServerGroup",group="survival"}', values: 1x20 0x10}
  - {series: 'spawnery_servergroup_unjoinable{namespace="minecraft",group="survival",reason="SidecarNotRunning"}', values: 1x20 0x10}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 2m
    exp_samples: [{labels: '{alertname="SpawneryPlayersCannotJoin"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryPlayersCannotJoin"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

- name: any other Error of a group fires an alert
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="ServerGroup",group="survival"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="ServerGroup",group="survival"}', values: 0x30}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 2m
    exp_samples: [{labels: '{alertname="SpawneryError"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryError"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

- name: any other Error of a Network fires an alert
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="Network"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="Network"}', values: 0x30}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 2m
    exp_samples: [{labels: '{alertname="SpawneryError"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryError"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

- name: JoinRules without effect fire only the specific alert
  interval: 1m
  input_series:
  - {series: 'spawnery_manager_leader{namespace="spawnery-system"}', values: 1x40}
  - {series: 'spawnery_errors{namespace="minecraft",kind="Network"}', values: 1x20 0x10}
  - {series: 'spawnery_outage{namespace="minecraft",kind="Network"}', values: 0x30}
  - {series: 'spawnery_network_join_rules_enforced{namespace="minecraft",network="production"}', values: 0x20 1x10}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 5m
    exp_samples: [{labels: '{alertname="SpawneryJoinRulesNotEnforced"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="SpawneryJoinRulesNotEnforced"}', value: 1}]
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 22m

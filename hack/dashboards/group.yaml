title: Spawnery / Group
description: Demand, size, starts and drains of one ServerGroup.
variables:
- {name: namespace, label: Namespace, from: spawnery_network_players}
- {name: group, label: Group, from: 'spawnery_servergroup_players{namespace="$namespace"}'}
macros:
  SCOPE: namespace="$namespace", group="$group"
rows:
- title: Now
  stats:
  - title: Players
    description: Players on the group's servers.
    queries: [{expr: 'max(spawnery_servergroup_players{SCOPE})'}]
  - title: Waiting
    description: Players who wait at the proxies for a seat in this group.
    warnFrom: 1
    queries: [{expr: 'max(spawnery_servergroup_waiting_players{SCOPE})'}]
  - title: Free seats
    description: Seats that the proxies can send players to.
    queries: [{expr: 'max(spawnery_servergroup_free_seats{SCOPE})'}]
  - title: Ready servers
    description: Servers in the Ready phase.
    queries: [{expr: 'max(spawnery_servergroup_servers{SCOPE, phase="Ready"})'}]
  - title: Failed starts in a row
    description: After six, the group creates no more servers.
    warnFrom: 1
    queries: [{expr: 'max(spawnery_servergroup_consecutive_failures{SCOPE})'}]
  - title: Overdue drains
    description: Servers that are still Draining although their deadline has passed.
    warnFrom: 1
    queries: [{expr: 'max(spawnery_servergroup_overdue_drains{SCOPE})'}]
- title: Demand
  graphs:
  - title: Players and playable seats
    description: Playable seats are the capacity of the Ready servers. Players on retiring servers count too.
    queries:
    - {legend: players, expr: 'max(spawnery_servergroup_players{SCOPE})'}
    - {legend: waiting, expr: 'max(spawnery_servergroup_waiting_players{SCOPE})'}
    - {legend: playable seats, expr: 'max(spawnery_servergroup_playable_seats{SCOPE})'}
  - title: Free and spare seats
    description: An Ephemeral group adds servers while it has fewer free seats than scaling.spareSlots.
    queries:
    - {legend: free, expr: 'max(spawnery_servergroup_free_seats{SCOPE})'}
    - {legend: spareSlots, expr: 'max(spawnery_servergroup_spare_seats{SCOPE})'}
  - title: Servers withheld by the ceiling
    description: Servers that the group needs, but that maxReplicas or a pin does not allow.
    stacked: true
    queries: [{legend: '{{cause}}', expr: 'max by (cause) (spawnery_servergroup_withheld_servers{SCOPE})'}]
- title: Lag
  graphs:
  - title: Time lost in five minutes
    description: The time that the slowest game has logged as lost. 15 seconds correspond to 19 ticks per second.
    unit: s
    queries: [{legend: slowest server, expr: 'max(spawnery_servergroup_lag_seconds{SCOPE})'}]
  - title: Lagging servers
    description: Servers with sustained lag. kubectl spawnery status names them.
    queries: [{legend: lagging, expr: 'max(spawnery_servergroup_lagging_servers{SCOPE})'}]
- title: Size
  graphs:
  - title: Floor and ceiling
    description: Boosts raise the floor. A pin sets both the floor and the ceiling.
    queries:
    - {legend: Ready servers, expr: 'max(spawnery_servergroup_servers{SCOPE, phase="Ready"})'}
    - {legend: floor, expr: 'max(spawnery_servergroup_floor_servers{SCOPE})'}
    - {legend: ceiling, expr: 'max(spawnery_servergroup_ceiling_servers{SCOPE})'}
  - title: Servers by phase
    description: All Servers of the group.
    stacked: true
    queries: [{legend: '{{phase}}', expr: 'max by (phase) (spawnery_servergroup_servers{SCOPE})'}]
  - title: Boosts and pins
    description: The servers that Add boosts request, and 1 while an Exact boost pins the group.
    queries:
    - {legend: boosted servers, expr: 'max(spawnery_servergroup_boosted_servers{SCOPE})'}
    - {legend: pinned, expr: 'max(spawnery_servergroup_pinned{SCOPE})'}
- title: Starts and drains
  graphs:
  - title: Time to Ready
    description: Time from the creation of a Server until it is Ready. There is no value while no server starts.
    unit: s
    queries:
    - legend: mean
      expr: >-
        sum(rate(spawnery_servergroup_time_to_ready_seconds_sum{SCOPE}[$__rate_interval]))
        / sum(rate(spawnery_servergroup_time_to_ready_seconds_count{SCOPE}[$__rate_interval]))
    - legend: 95th percentile
      expr: histogram_quantile(0.95, sum by (le) (rate(spawnery_servergroup_time_to_ready_seconds_bucket{SCOPE}[$__rate_interval])))
  - title: Server failures
    description: Servers that enter the Failed phase, by the reason of their Ready condition.
    unit: cpm
    stacked: true
    queries:
    - legend: '{{reason}}'
      expr: 60 * sum by (reason) (rate(spawnery_servergroup_server_failures_total{SCOPE}[$__rate_interval]))
  - title: Drains
    description: Finished drains. A drain that times out disconnects its remaining players.
    unit: cpm
    stacked: true
    queries:
    - legend: '{{outcome}}'
      expr: 60 * sum by (outcome) (rate(spawnery_drains_total{SCOPE, role="server"}[$__rate_interval]))
- title: Sleep
  graphs:
  - title: Worlds by state
    description: All are 0 without spec.sleep and spec.stoppedOrdinals.
    stacked: true
    queries:
    - {legend: awake, expr: 'sum(spawnery_servergroup_worlds{SCOPE, state=~"Awake|Stopping"}) or vector(0)'}
    - {legend: waking, expr: 'sum(spawnery_servergroup_worlds{SCOPE, state="Waking"}) or vector(0)'}
    - {legend: asleep, expr: 'sum(spawnery_servergroup_worlds{SCOPE, state="Asleep"}) or vector(0)'}
    - {legend: stopped, expr: 'sum(spawnery_servergroup_worlds{SCOPE, state="Stopped"}) or vector(0)'}
  - title: Wakes
    description: Sleeping worlds that begin to wake.
    unit: cpm
    queries: [{legend: wakes, expr: '60 * sum(rate(spawnery_servergroup_wakes_total{SCOPE}[$__rate_interval])) or vector(0)'}]
  - title: Longest wake
    description: How long the slowest waking world has been without a Ready server.
    unit: s
    queries: [{legend: longest, expr: 'max(spawnery_servergroup_longest_wake_seconds{SCOPE}) or vector(0)'}]
- title: Backups
  graphs:
  - title: Worlds without a current backup
    description: Worlds whose last backup failed, and worlds whose scheduled backup has not succeeded yet. Both are 0 without spec.backup.
    queries:
    - legend: failed
      expr: >-
        count((spawnery_world_backup_last_failure_timestamp_seconds{SCOPE} > 0)
        >= spawnery_world_backup_last_success_timestamp_seconds{SCOPE}) or vector(0)
    - {legend: due, expr: 'count(spawnery_world_backup_due_timestamp_seconds{SCOPE} > 0) or vector(0)'}

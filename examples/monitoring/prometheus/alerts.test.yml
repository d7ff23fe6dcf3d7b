# Each test evaluates one alert twice: when it must be silent, and when it must fire. Samples are one minute apart.
rule_files: [alerts.yml]

tests:
  - name: an election is tolerated, a lost quorum is not
    interval: 1m
    input_series:
      - { series: "swarm_manager_leader", values: "1 0 1 1 0x10" }
    alert_rule_test:
      - { alertname: SwarmNoLeader, eval_time: 1m, exp_alerts: [] }
      - alertname: SwarmNoLeader
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The swarm has no leader that Prometheus can reach
              description: Restore a majority of the managers.

  - name: only the leader's view of the managers counts
    interval: 1m
    input_series:
      - { series: 'swarm_manager_leader{instance="a"}', values: "1x60" }
      - { series: 'swarm_manager_leader{instance="b"}', values: "0x60" }
      - { series: 'swarm_manager_members{instance="a",state="unreachable"}', values: "0x10 1x10" }
      - { series: 'swarm_manager_members{instance="b",state="unreachable"}', values: "1x20" }
    alert_rule_test:
      - { alertname: SwarmManagerUnreachable, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmManagerUnreachable
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The leader cannot reach every manager
              description: Run swarmctl node ls.

  - name: five managers can lose one, and are at risk with two lost
    interval: 1m
    input_series:
      - { series: 'swarm_manager_leader{instance="a"}', values: "1x60" }
      - { series: 'swarm_manager_leader{instance="b"}', values: "0x60" }
      - { series: 'swarm_manager_members{instance="a",state="unreachable"}', values: "1x10 2x10" }
      - { series: 'swarm_manager_members{instance="a",state="reachable"}', values: "4x10 3x10" }
    alert_rule_test:
      - { alertname: SwarmQuorumAtRisk, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmQuorumAtRisk
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: One more manager failure will cost the quorum
              description: Restore or replace the unreachable managers.

  - name: a queue fills up
    interval: 1m
    input_series:
      - { series: 'swarm_manager_load{node="host-1",name="proposals"}', values: "10x10 60x10" }
      - { series: 'swarm_manager_load_max{node="host-1",name="proposals"}', values: "64x20" }
    alert_rule_test:
      - { alertname: SwarmQueueNearlyFull, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmQueueNearlyFull
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1, name: proposals }
            exp_annotations:
              summary: Queue proposals on host-1 is over 80% full
              description: Reduce the load, because a full queue rejects requests.

  - name: a backup gets old
    interval: 1m
    input_series:
      - { series: "swarm_manager_backup_timestamp_seconds", values: "0x20 -172800x20" }
    alert_rule_test:
      - { alertname: SwarmBackupStale, eval_time: 20m, exp_alerts: [] }
      - alertname: SwarmBackupStale
        eval_time: 38m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The last scheduled backup is over two days old
              description: Run swarmctl doctor.

  - name: a backup keeps failing
    interval: 1m
    input_series:
      - { series: 'swarm_service_backup_failing{service="db"}', values: "0x10 1x30" }
    alert_rule_test:
      - { alertname: SwarmBackupFailing, eval_time: 20m, exp_alerts: [] }
      - alertname: SwarmBackupFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, service: db }
            exp_annotations:
              summary: The backup of db has failed or is overdue
              description: Run swarmctl backup status.

  - name: a node goes down
    interval: 1m
    input_series:
      - { series: 'swarm_manager_leader{instance="a"}', values: "1x60" }
      - { series: 'swarm_manager_leader{instance="b"}', values: "0x60" }
      - { series: 'swarm_manager_nodes{instance="a",state="down"}', values: "0x10 1x10" }
    alert_rule_test:
      - { alertname: SwarmNodeDown, eval_time: 12m, exp_alerts: [] }
      - alertname: SwarmNodeDown
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: At least one node is down
              description: Run swarmctl node ls, and restore or remove the node.

  - name: a node stops answering
    interval: 1m
    input_series:
      - { series: 'up{job="swarmd",node="host-1"}', values: "1 0 0 1 0x10" }
    alert_rule_test:
      - { alertname: SwarmNodeNotScraped, eval_time: 8m, exp_alerts: [] }
      - alertname: SwarmNodeNotScraped
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1, job: swarmd }
            exp_annotations:
              summary: Prometheus cannot scrape host-1
              description: Check the host, its listen-metrics setting and its firewall.

  - name: a disk fills up
    interval: 1m
    input_series:
      - { series: 'swarm_node_disk_used_bytes{node="host-1"}', values: "80x10 90x10" }
      - { series: 'swarm_node_disk_size_bytes{node="host-1"}', values: "100x20" }
    alert_rule_test:
      - { alertname: SwarmNodeDiskFull, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmNodeDiskFull
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1 }
            exp_annotations:
              summary: The data disk of host-1 is over 85% full
              description: Run swarmctl node prune, or add space.

  - name: memory runs out
    interval: 1m
    input_series:
      - { series: 'swarm_node_memory_used_bytes{node="host-1"}', values: "85x15 95x15" }
      - { series: 'swarm_node_memory_size_bytes{node="host-1"}', values: "100x30" }
    alert_rule_test:
      - { alertname: SwarmNodeMemoryHigh, eval_time: 15m, exp_alerts: [] }
      - alertname: SwarmNodeMemoryHigh
        eval_time: 27m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1 }
            exp_annotations:
              summary: Node host-1 uses over 90% of its memory
              description: Set memory reservations and limits, or add a node.

  - name: one busy core of two is fine, two are not
    interval: 1m
    input_series:
      - { series: 'swarm_node_cpu_seconds_total{node="host-1"}', values: "0+60x40 2520+120x40" }
      - { series: 'swarm_node_cpus{node="host-1"}', values: "2x80" }
    alert_rule_test:
      - { alertname: SwarmNodeCpuHigh, eval_time: 40m, exp_alerts: [] }
      - alertname: SwarmNodeCpuHigh
        eval_time: 80m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1 }
            exp_annotations:
              summary: Node host-1 uses over 90% of its CPUs
              description: Rebalance its services, or add a node.

  - name: overlay probes fail
    interval: 1m
    input_series:
      - { series: 'swarm_node_network_unreached_nodes{node="host-1"}', values: "0x10 1x10" }
    alert_rule_test:
      - { alertname: SwarmOverlayUnreachable, eval_time: 12m, exp_alerts: [] }
      - alertname: SwarmOverlayUnreachable
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1 }
            exp_annotations:
              summary: Node host-1 cannot reach every node over overlay networks
              description: Run swarmctl network doctor.

  - name: a service that is scaled to zero is not down
    interval: 1m
    input_series:
      - { series: 'swarm_service_running_tasks{service="web"}', values: "0x20" }
      - { series: 'swarm_service_desired_tasks{service="web"}', values: "0x10 2x10" }
    alert_rule_test:
      - { alertname: SwarmServiceDown, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmServiceDown
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: critical, service: web }
            exp_annotations:
              summary: Service web has no running task
              description: Run swarmctl task why web.

  - name: a leader change does not restart the wait for a degraded service
    interval: 1m
    input_series:
      - { series: 'swarm_service_running_tasks{service="web",instance="a"}', values: "2x5 stale" }
      - { series: 'swarm_service_running_tasks{service="web",instance="b"}', values: "_x6 2x10" }
      - { series: 'swarm_service_desired_tasks{service="web",instance="a"}', values: "3x5 stale" }
      - { series: 'swarm_service_desired_tasks{service="web",instance="b"}', values: "_x6 3x10" }
    alert_rule_test:
      - { alertname: SwarmServiceDegraded, eval_time: 9m, exp_alerts: [] }
      - alertname: SwarmServiceDegraded
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Service web runs fewer tasks than desired
              description: Run swarmctl task why web.

  - name: one crash is tolerated, a loop is not
    interval: 1m
    input_series:
      - { series: 'swarm_service_task_exits_total{service="web"}', values: "0x4 1x5 2+1x10 stale" }
    alert_rule_test:
      - { alertname: SwarmServiceCrashLooping, eval_time: 10m, exp_alerts: [] }
      - alertname: SwarmServiceCrashLooping
        eval_time: 18m
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Tasks of web keep exiting
              description: Run swarmctl service logs web.
      # The service has been removed.
      - { alertname: SwarmServiceCrashLooping, eval_time: 22m, exp_alerts: [] }

  - name: an update fails
    interval: 1m
    input_series:
      - { series: 'swarm_service_update_failed{service="web"}', values: "0x10 1x10" }
    alert_rule_test:
      - { alertname: SwarmUpdateFailed, eval_time: 12m, exp_alerts: [] }
      - alertname: SwarmUpdateFailed
        eval_time: 17m
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: A failure has paused the update of web
              description: Deploy a fix, or run swarmctl service rollback web.

  - name: autoscaling stays blocked
    interval: 1m
    input_series:
      - { series: 'swarm_service_autoscale_blocked{service="web"}', values: "0x4 1x20" }
    alert_rule_test:
      - { alertname: SwarmAutoscalingBlocked, eval_time: 18m, exp_alerts: [] }
      - alertname: SwarmAutoscalingBlocked
        eval_time: 21m
        exp_alerts:
          - exp_labels: { severity: warning, service: web }
            exp_annotations:
              summary: Service web cannot follow its load
              description: Run swarmctl service ps web.

  - name: a node certificate is not renewed
    interval: 1m
    input_series:
      - {
          series: 'swarm_node_certificate_expiry_timestamp_seconds{node="host-1"}',
          values: "606000x40",
        }
    alert_rule_test:
      - { alertname: SwarmNodeCertificateExpiring, eval_time: 20m, exp_alerts: [] }
      - alertname: SwarmNodeCertificateExpiring
        eval_time: 38m
        exp_alerts:
          - exp_labels: { severity: warning, node: host-1 }
            exp_annotations:
              summary: The certificate of host-1 expires within 7 days
              description: Look for renewal errors in the log of swarmd.

  - name: a certificate that has not been issued is not expiring
    interval: 1m
    input_series:
      - {
          series: 'swarm_gateway_certificate_expiry_timestamp_seconds{name="example.com"}',
          values: "0x20 86400x20",
        }
    alert_rule_test:
      - { alertname: SwarmGatewayCertificateExpiring, eval_time: 20m, exp_alerts: [] }
      - alertname: SwarmGatewayCertificateExpiring
        eval_time: 38m
        exp_alerts:
          - exp_labels: { severity: warning, name: example.com }
            exp_annotations:
              summary: The certificate for example.com expires within 14 days
              description: Upload a new certificate, or fix its renewal.

  - name: orders keep failing
    interval: 1m
    input_series:
      - { series: 'swarm_gateway_certificate_failures{name="example.com"}', values: "0 1x70" }
    alert_rule_test:
      - { alertname: SwarmGatewayCertificateFailing, eval_time: 30m, exp_alerts: [] }
      - alertname: SwarmGatewayCertificateFailing
        eval_time: 62m
        exp_alerts:
          - exp_labels: { severity: warning, name: example.com }
            exp_annotations:
              summary: The certificate for example.com cannot be ordered
              description: Check its DNS records, and that port 80 is open.

# Rules about the whole swarm drop the instance label, so that a leader change does not restart them.
groups:
  - name: swarm-managers
    rules:
      - alert: SwarmNoLeader
        expr: absent(swarm_manager_leader == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The swarm has no leader that Prometheus can reach
          description: Restore a majority of the managers.

      - alert: SwarmManagerUnreachable
        expr: max(swarm_manager_members{state="unreachable"} and on (instance) swarm_manager_leader == 1) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader cannot reach every manager
          description: Run swarmctl node ls.

      - alert: SwarmQuorumAtRisk
        expr: |
          max(swarm_manager_members{state="unreachable"} and on (instance) swarm_manager_leader == 1) > 0
          and
          max(swarm_manager_members{state="reachable"} and on (instance) swarm_manager_leader == 1) - 1
            <= sum(swarm_manager_members and on (instance) swarm_manager_leader == 1) / 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: One more manager failure will cost the quorum
          description: Restore or replace the unreachable managers.

      - alert: SwarmQueueNearlyFull
        expr: swarm_manager_load / swarm_manager_load_max > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Queue {{ $labels.name }} on {{ $labels.node }} is over 80% full
          description: Reduce the load, because a full queue rejects requests.

      - alert: SwarmBackupStale
        expr: time() - (max(swarm_manager_backup_timestamp_seconds) != 0) > 2 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The last scheduled backup is over two days old
          description: Run swarmctl doctor.

      - alert: SwarmBackupFailing
        expr: max by (service) (swarm_service_backup_failing) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The backup of {{ $labels.service }} has failed or is overdue
          description: Run swarmctl backup status.

  - name: swarm-nodes
    rules:
      - alert: SwarmNodeDown
        expr: max(swarm_manager_nodes{state="down"} and on (instance) swarm_manager_leader == 1) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: At least one node is down
          description: Run swarmctl node ls, and restore or remove the node.

      - alert: SwarmNodeNotScraped
        expr: up{job="swarmd"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape {{ $labels.node }}
          description: Check the host, its listen-metrics setting and its firewall.

      - alert: SwarmNodeDiskFull
        expr: swarm_node_disk_used_bytes / swarm_node_disk_size_bytes > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data disk of {{ $labels.node }} is over 85% full
          description: Run swarmctl node prune, or add space.

      - alert: SwarmNodeMemoryHigh
        expr: swarm_node_memory_used_bytes / swarm_node_memory_size_bytes > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} uses over 90% of its memory
          description: Set memory reservations and limits, or add a node.

      - alert: SwarmNodeCpuHigh
        expr: rate(swarm_node_cpu_seconds_total[5m]) / swarm_node_cpus > 0.9
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} uses over 90% of its CPUs
          description: Rebalance its services, or add a node.

      - alert: SwarmOverlayUnreachable
        expr: swarm_node_network_unreached_nodes > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} cannot reach every node over overlay networks
          description: Run swarmctl network doctor.

  - name: swarm-services
    rules:
      - alert: SwarmServiceDown
        expr: max by (service) (swarm_service_running_tasks == 0 and swarm_service_desired_tasks > 0)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Service {{ $labels.service }} has no running task
          description: Run swarmctl task why {{ $labels.service }}.

      - alert: SwarmServiceDegraded
        expr: max by (service) (swarm_service_desired_tasks - (swarm_service_running_tasks > 0)) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Service {{ $labels.service }} runs fewer tasks than desired
          description: Run swarmctl task why {{ $labels.service }}.

      - alert: SwarmServiceCrashLooping
        # The second line resolves the alert as soon as the service is removed.
        expr: |
          sum by (service) (increase(swarm_service_task_exits_total[15m])) > 4
          and on (service) swarm_service_task_exits_total
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Tasks of {{ $labels.service }} keep exiting
          description: Run swarmctl service logs {{ $labels.service }}.

      - alert: SwarmUpdateFailed
        expr: max by (service) (swarm_service_update_failed) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A failure has paused the update of {{ $labels.service }}
          description: Deploy a fix, or run swarmctl service rollback {{ $labels.service }}.

      - alert: SwarmAutoscalingBlocked
        expr: max by (service) (swarm_service_autoscale_blocked) == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Service {{ $labels.service }} cannot follow its load
          description: Run swarmctl service ps {{ $labels.service }}.

  - name: swarm-certificates
    rules:
      - alert: SwarmNodeCertificateExpiring
        expr: (swarm_node_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.node }} expires within 7 days
          description: Look for renewal errors in the log of swarmd.

      - alert: SwarmGatewayCertificateExpiring
        expr: (max by (name) (swarm_gateway_certificate_expiry_timestamp_seconds) > 0) - time() < 14 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate for {{ $labels.name }} expires within 14 days
          description: Upload a new certificate, or fix its renewal.

      - alert: SwarmGatewayCertificateFailing
        expr: max by (name) (swarm_gateway_certificate_failures) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The certificate for {{ $labels.name }} cannot be ordered
          description: Check its DNS records, and that port 80 is open.

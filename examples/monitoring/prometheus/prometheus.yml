global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: swarmd
    # While the swarm has no leader, discovery fails and Prometheus keeps the targets that it knows.
    dockerswarm_sd_configs:
      - host: unix:///run/swarmd-api/docker.sock
        role: nodes
        port: 9323
        refresh_interval: 15s
    relabel_configs:
      # A manager's agent connects locally, so use the address that the manager advertises.
      - source_labels: [__meta_dockerswarm_node_manager_address]
        regex: (.+):\d+
        replacement: $1:9323
        target_label: __address__
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: node

# Scrapes Akkord for the dashboards of Confluent's jmx-monitoring-stacks. They expect these two jobs, the label `env`, and the names
# that Confluent's rules for the JMX exporter give to Kafka's beans. Akkord's own dashboard and alerts need a job without these renames.
scrape_configs:
  - job_name: kafka-broker
    static_configs:
      - targets: ['node1:8080', 'node2:8080', 'node3:8080']
        labels: {env: production}
    metric_relabel_configs: &renames
      - source_labels: [__name__]
        regex: (kafka_.+)_total
        replacement: ${1}persec
        target_label: __name__
      - source_labels: [__name__]
        regex: (kafka_network_socketserver_networkprocessoravgidle)_percent
        replacement: ${1}percent
        target_label: __name__
      # The share since the previous scrape, where Kafka has a moving average of one minute.
      - source_labels: [__name__]
        regex: (kafka_server_kafkarequesthandlerpool_requesthandleravgidle)_percent
        replacement: ${1}percent_oneminuterate
        target_label: __name__
      - source_labels: [__name__]
        regex: kafka_server_socket_server_metrics_(.+)
        replacement: kafka_server_socketservermetrics_${1}
        target_label: __name__
      - source_labels: [__name__]
        regex: kafka_server_raftmetrics_(.+)
        replacement: kafka_server_raft_metrics_${1}
        target_label: __name__
      - source_labels: [__name__]
        regex: jvm_memory_max_bytes
        replacement: jvm_memory_bytes_max
        target_label: __name__

  # The nodes with the role `controller`.
  - job_name: kafka-controller
    static_configs:
      - targets: ['node1:8080', 'node2:8080', 'node3:8080']
        labels: {env: production}
    metric_relabel_configs: *renames

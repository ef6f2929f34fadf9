# Alert rules for Akkord. A cluster is one job, in one namespace if there are such. Series with Kafka's names are matched
# with akkord_node_info, so that Kafka's brokers in the same Prometheus raise none of these.
groups:
  - name: akkord
    rules:
      - alert: AkkordNodeDown
        expr: up == 0 and on (job, instance) last_over_time(akkord_node_info[1d])
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus."

      - alert: AkkordNodesMissing
        expr: kafka_controller_kafkacontroller_fencedbrokercount > 0 and on (job, instance) akkord_node_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Nodes of {{ $labels.job }} are down or unreachable. See `akkord cluster describe`."

      # Nodes without a majority close their ports, so this must also fire when none of them reports.
      - alert: AkkordNoController
        expr: >-
          count by (job, namespace) (last_over_time(akkord_node_info[1d]))
          unless sum by (job, namespace) (kafka_controller_kafkacontroller_activecontrollercount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no controller. A majority of the journal's voters must run."

      - alert: AkkordPartitionsOffline
        expr: kafka_controller_kafkacontroller_offlinepartitionscount > 0 and on (job, instance) akkord_node_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Partitions of {{ $labels.job }} have no leader, and can be neither read nor written."

      - alert: AkkordWritesRefused
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0 and on (job, instance) akkord_node_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} leads partitions below min.insync.replicas, which refuse acks=all."

      - alert: AkkordPartitionsUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0 and on (job, instance) akkord_node_info
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} leads partitions with a replica out of sync."

      - alert: AkkordUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m]) > 0 and on (job, instance) akkord_node_info
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has elected a leader that may lack acknowledged records."

      - alert: AkkordReplicasOffline
        expr: kafka_server_replicamanager_offlinereplicacount > 0 and on (job, instance) akkord_node_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Replicas on {{ $labels.instance }} do not serve. Its log says why."

      - alert: AkkordFolderFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0 and on (job, instance) akkord_node_info
        labels: {severity: critical}
        annotations:
          summary: "A data folder of {{ $labels.instance }} has failed. See `akkord cluster folders`."

      - alert: AkkordDiskAlmostFull
        expr: akkord_disk_usable_bytes / akkord_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Less than a tenth of the disk of {{ $labels.folder }} on {{ $labels.instance }} is free."

      - alert: AkkordJournalVoterBehind
        expr: max by (job, namespace, voter) (akkord_journal_lag_entries) > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.voter }} of {{ $labels.job }} lacks more than 1,000 entries of the journal."

      - alert: AkkordConsumerGroupBehind
        expr: >-
          max by (job, namespace, consumergroup) (akkord_consumergroup_lag_seconds) > 900
          and on (job, namespace, consumergroup) kafka_consumergroup_members > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The group {{ $labels.consumergroup }} has members, and is more than 15 minutes behind."

      - alert: AkkordFileDescriptorsAlmostUsedUp
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) akkord_node_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has more than 80 % of its file descriptors open."

  # The series of these rules exist only while the cluster has queues, MQTT, mirrors or live queries.
  - name: akkord-features
    rules:
      # A dead-letter queue never has consumers, and does not raise this.
      - alert: AkkordQueueLostItsConsumers
        expr: >-
          max by (job, namespace, queue) (akkord_queue_ready_messages > 0 and akkord_queue_consumers == 0)
          and max by (job, namespace, queue) (max_over_time(akkord_queue_consumers[1d])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} has messages, and no consumer any more."

      - alert: AkkordQueueStuck
        expr: >-
          max by (job, namespace, queue) (akkord_queue_ready_messages > 0 and akkord_queue_consumers > 0
          and increase(akkord_queue_acknowledged_total[10m]) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} has waiting messages, and its consumers acknowledge none. See `akkord queue describe`."

      - alert: AkkordQueueGivesUpMessages
        expr: max by (job, namespace, queue) (increase(akkord_queue_dead_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} keeps rejecting, expiring or dropping messages."

      - alert: AkkordDeadLettersWaiting
        expr: max by (job, namespace, queue) (akkord_queue_pending_dead_letters) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The queue {{ $labels.queue }} cannot pass on its dead letters. Their destination is missing or full."

      - alert: AkkordMqttRefusals
        expr: rate(akkord_mqtt_refusals_total[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses more than one MQTT request a second. Its log says why."

      - alert: AkkordMqttClientsLost
        expr: >-
          sum by (job, namespace) (akkord_mqtt_connections)
          < (sum by (job, namespace) (akkord_mqtt_connections offset 20m) >= 20) / 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has lost more than half of its MQTT connections."

      - alert: AkkordMirrorStopped
        expr: max by (job, namespace, mirror) (akkord_mirror_stopped_partitions) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Partitions of the mirror {{ $labels.mirror }} copy nothing until an operator acts. See `akkord mirror describe`."

      - alert: AkkordMirrorBehind
        expr: max by (job, namespace, mirror) (akkord_mirror_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The mirror {{ $labels.mirror }} is more than 5 minutes behind its source."

      - alert: AkkordMirrorSiteSnapshotOld
        expr: min by (job, namespace, mirror) (akkord_mirror_site_age_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The mirror {{ $labels.mirror }} has not copied its site's queues and other state for 15 minutes."

      - alert: AkkordLiveQueryFailing
        expr: max by (job, namespace, query) (akkord_live_query_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The live query {{ $labels.query }} keeps failing. See SHOW LIVE QUERIES."

      - alert: AkkordLiveQueryBehind
        expr: max by (job, namespace, query) (akkord_live_query_lag_records) > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The live query {{ $labels.query }} is more than 100,000 records behind."

      - alert: AkkordLiveQuerySkipsRecords
        expr: >-
          max by (job, namespace, query) (increase(akkord_live_query_late_records_total[5m])
          + increase(akkord_live_query_unreadable_records_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The live query {{ $labels.query }} keeps skipping late or unreadable records. SHOW LIVE QUERIES names the topic that has them."

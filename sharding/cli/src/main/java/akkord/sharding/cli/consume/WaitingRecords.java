package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.MeasureTopicsRequest;
import akkord.protocol.grpc.v1.MonitorMethods;
import akkord.protocol.grpc.v1.OpenTransaction;
import akkord.protocol.grpc.v1.PartitionUsage;
import akkord.protocol.grpc.v1.TopicUsage;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reports on standard error how many records wait behind which open transaction. */
final class WaitingRecords {

    private static final Duration FIRST_CHECK_AFTER = Duration.ofSeconds(1);
    private static final Duration CHECK_EVERY = Duration.ofSeconds(5);

    /** The offsets of a partition from its last stable offset to its high watermark, without those that were skipped. */
    record Backlog(int partition, long lastStableOffset, long offsets) {}

    /** Checks periodically until it is closed. */
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }

    private final String topic;
    private final List<Integer> partitions;
    private final PrintWriter err;

    /** Last stable offsets by partition: at the last check, and at the last report. */
    private final Map<Integer, Long> checked = new HashMap<>();

    private final Map<Integer, Long> reported = new HashMap<>();

    /** @param partitions empty: all */
    WaitingRecords(String topic, List<Integer> partitions, PrintWriter err) {
        this.topic = topic;
        this.partitions = partitions;
        this.err = err;
    }

    /** Checks for waiting records on a separate thread, because the reader's stream is silent while they wait. */
    Watch watch(AkkordClient client) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "waiting-records");
            thread.setDaemon(true);
            return thread;
        });
        var unused = timer.scheduleWithFixedDelay(
                () -> check(client), FIRST_CHECK_AFTER.toMillis(), CHECK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
        return timer::shutdownNow;
    }

    private void check(AkkordClient client) {
        try {
            MeasureTopicsRequest request =
                    MeasureTopicsRequest.newBuilder().setTopic(topic).build();
            for (TopicUsage usage :
                    client.call(MonitorMethods.MEASURE_TOPICS, request).getTopicsList())
                report(client, stalled(usage.getPartitionsList()));
        } catch (ServerRefusedException refused) {
            // The reader reports a lost node or a deleted topic itself; the next check tries again.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** The partitions that wait at the same offset as in the last check, each once. Short transactions are not reported. */
    synchronized List<Backlog> stalled(List<PartitionUsage> now) {
        List<Backlog> stalled = new ArrayList<>();
        for (PartitionUsage usage : now) {
            int partition = usage.getPartition();
            if (!partitions.isEmpty() && !partitions.contains(partition)) continue;
            Long stable = usage.getLastStableOffset();
            long waiting = usage.getHighWatermark() - stable;
            if (waiting <= 0) checked.remove(partition);
            else if (stable.equals(checked.put(partition, stable)) && !stable.equals(reported.put(partition, stable)))
                stalled.add(new Backlog(partition, stable, waiting));
        }
        return stalled;
    }

    /** Prints one line for each transaction. */
    void report(AkkordClient client, List<Backlog> backlogs) throws InterruptedException {
        if (backlogs.isEmpty()) return;
        Map<Integer, OpenTransaction> first = firstOpenTransactions(client);
        Map<String, List<Backlog>> byTransaction = new LinkedHashMap<>();
        for (Backlog backlog : backlogs) {
            OpenTransaction open = first.get(backlog.partition());
            boolean isKnown = open != null && open.getFirstOffset() <= backlog.lastStableOffset();
            String name = open != null && isKnown ? name(open) : "an open transaction";
            byTransaction.computeIfAbsent(name, any -> new ArrayList<>()).add(backlog);
        }
        byTransaction.forEach((transaction, behind) -> {
            long count = behind.stream().mapToLong(Backlog::offsets).sum();
            String where = behind.size() == 1
                    ? "partition " + behind.get(0).partition()
                    : Quantities.count(behind.size(), "partition");
            err.println("akkord: " + Quantities.count(count, "record") + " in " + where
                    + (count == 1 ? " waits" : " wait") + " behind " + transaction
                    + ". To read uncommitted records, add --uncommitted.");
        });
        err.flush();
    }

    /** By partition; empty if the node cannot list them, for example because another partition has no leader. */
    private Map<Integer, OpenTransaction> firstOpenTransactions(AkkordClient client) throws InterruptedException {
        ListOpenTransactionsRequest request =
                ListOpenTransactionsRequest.newBuilder().setTopic(topic).build();
        Map<Integer, OpenTransaction> first = new HashMap<>();
        try {
            // They are sorted by their first offsets.
            for (OpenTransaction open :
                    client.call(TransactionsMethods.LIST_OPEN, request).getTransactionsList())
                first.putIfAbsent(open.getPartition(), open);
            return first;
        } catch (ServerRefusedException refused) {
            return Map.of();
        }
    }

    private static String name(OpenTransaction open) {
        return open.getTransactionalId().isEmpty()
                ? "a hanging transaction of producer " + open.getProducerId()
                : "the open transaction \"" + open.getTransactionalId() + "\"";
    }
}

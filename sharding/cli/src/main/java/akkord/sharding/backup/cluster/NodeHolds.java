package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.HoldRequest;
import akkord.protocol.grpc.v1.HoldResponse;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The holds on transactions and compaction that one backup has placed on the nodes. Closing releases them. */
public final class NodeHolds implements AutoCloseable {

    /** Each node caps the duration at its own limit. */
    private static final int AS_LONG_AS_ALLOWED = Integer.MAX_VALUE;

    private static final long RENEW_SECONDS = 10;

    private final String backupId = UUID.randomUUID().toString();
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private final Set<AkkordClient> held = ConcurrentHashMap.newKeySet();

    public String backupId() {
        return backupId;
    }

    /** Holds transactions and compaction on the node. */
    HoldResponse begin(AkkordClient node) throws InterruptedException {
        held.add(node);
        HoldRequest both = HoldRequest.newBuilder()
                .setBackupId(backupId)
                .setTransactionsMs(AS_LONG_AS_ALLOWED)
                .setCompactionMs(AS_LONG_AS_ALLOWED)
                .build();
        return node.call(BackupsMethods.HOLD, both, NodeClients.AT_ONCE);
    }

    /**
     * Releases the hold on transactions and renews the one on compaction.
     *
     * @return the responses of the nodes that answered
     */
    Map<AkkordClient, HoldResponse> releaseTransactions() {
        return renew(AS_LONG_AS_ALLOWED);
    }

    /** Renews the hold on compaction periodically, so that it does not expire. */
    public void keepHoldingCompaction() {
        renewals.scheduleWithFixedDelay(this::releaseTransactions, RENEW_SECONDS, RENEW_SECONDS, TimeUnit.SECONDS);
    }

    public void releaseAll() {
        renew(0);
        held.clear();
    }

    private Map<AkkordClient, HoldResponse> renew(int compactionMillis) {
        HoldRequest request = HoldRequest.newBuilder()
                .setBackupId(backupId)
                .setCompactionMs(compactionMillis)
                .setRenew(true)
                .build();
        Map<AkkordClient, HoldResponse> answers = new HashMap<>();
        for (AkkordClient node : held) ask(node, request).ifPresent(answer -> answers.put(node, answer));
        return answers;
    }

    /** Empty if the node is unreachable. Its hold then expires, and it refuses the reads that need the hold. */
    private static Optional<HoldResponse> ask(AkkordClient node, HoldRequest request) {
        try {
            return Optional.of(node.call(BackupsMethods.HOLD, request, NodeClients.AT_ONCE));
        } catch (ServerRefusedException away) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        renewals.shutdownNow();
        releaseAll();
    }
}

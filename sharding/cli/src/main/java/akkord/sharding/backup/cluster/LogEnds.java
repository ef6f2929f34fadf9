package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.LedLog;
import akkord.protocol.grpc.v1.ListLogEndsRequest;
import akkord.sharding.client.AkkordClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Each partition's leader and log end, as reported by the nodes. */
public final class LogEnds {

    public record Leader(AkkordClient node, LedLog log) {}

    private record Key(String topicId, int partition) {}

    private final Map<Key, Leader> leaders = new HashMap<>();

    public LogEnds(List<AkkordClient> nodes) throws InterruptedException {
        for (AkkordClient node : nodes)
            for (LedLog log : node.call(
                            BackupsMethods.LIST_LOG_ENDS, ListLogEndsRequest.getDefaultInstance(), NodeClients.AT_ONCE)
                    .getLogsList())
                leaders.merge(new Key(log.getTopicId(), log.getPartition()), new Leader(node, log), LogEnds::later);
    }

    private static Leader later(Leader one, Leader other) {
        return one.log().getLeaderEpoch() >= other.log().getLeaderEpoch() ? one : other;
    }

    public Optional<Leader> of(String topicId, int partition) {
        return Optional.ofNullable(leaders.get(new Key(topicId, partition)));
    }
}

package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.migration.ShardMigration;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.common.TailPace;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Lets the {@link ShardMigration} use this node's readers and writers. Stages complete outside of the followers' locks. */
record MigratedTopics(SharedReader reader, Writers writers, StateStore state, FanOut fanOut, Executor executor)
        implements ShardMigration.Topics {

    @Override
    public CompletionStage<Void> read(String topic, IntPredicate partitions, Consumer<LogRecord> each) {
        TopicFollower follower = reader.replay(topic, partitions, new TopicFollower.Listener() {
            @Override
            public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
                records.forEach(each);
            }

            @Override
            public TailPace pace() {
                return TailPace.BLOCKING;
            }
        });
        return follower.sync().whenCompleteAsync((synced, failure) -> follower.close(), executor);
    }

    @Override
    public CompletionStage<Void> write(String topic, int partition, List<LogRecord> records) {
        return writers.commit(new TopicPartition(topic, partition), records);
    }

    @Override
    public CompletionStage<Boolean> areShardsOpen() {
        return state.sync().thenApplyAsync(synced -> state.areShardsOpen(), executor);
    }

    @Override
    public CompletionStage<Map<TopicIdPartition, EpochOffset>> routedEnds() {
        return fanOut.sync().thenApplyAsync(synced -> fanOut.heads(), executor);
    }
}

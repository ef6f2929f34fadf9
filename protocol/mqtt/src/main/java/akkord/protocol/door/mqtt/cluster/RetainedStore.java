package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.RetainedLimit;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.RetainedTable;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's retained messages: the shell of a {@link RetainedTable}. It loads the topic of retained messages, and from feature level 5
 * on continues in the routed topics with a {@link RetainedFeed}. Any thread.
 */
public final class RetainedStore implements TopicFollower.Listener {

    private final RetainedMessages messages = new RetainedMessages();
    private final RetainedLimit limit;
    private final RetainedTable table;
    private volatile @Nullable TopicFollower follower;
    private volatile @Nullable RetainedFeed feed;
    private volatile long endOffset;

    RetainedStore(long bytesMax, IntSupplier nodes) {
        limit = new RetainedLimit(messages, bytesMax, nodes);
        table = new RetainedTable(messages, limit);
    }

    /** They are at least as new as the records that this node's subscribers have, unless the feed has fallen back to the log. */
    public RetainedMessages messages() {
        RetainedFeed own = feed;
        if (own != null) own.apply();
        return messages;
    }

    /** If not, a publisher must write its message to the topic of retained messages too. */
    public boolean followsLog() {
        RetainedFeed own = feed;
        return own != null && own.isStarted();
    }

    /** The offset up to which this node has read the topic of retained messages. */
    public long endOffset() {
        return endOffset;
    }

    /** Completes when this node has all retained messages that are committed now. */
    public CompletionStage<Void> sync() {
        RetainedFeed own = feed;
        return own != null && own.canStart() ? own.sync() : syncSaved();
    }

    public void removeExpired() {
        table.removeExpired(System.currentTimeMillis());
    }

    @Override
    public void opened(TopicIdPartition partition, long offset) {}

    @Override
    public void read(TopicIdPartition partition, List<LogRecord> records, long nextOffset) {
        long nowMillis = System.currentTimeMillis();
        for (LogRecord record : records) table.readSaved(record, nowMillis);
        endOffset = nextOffset;
    }

    @Override
    public void deleted(TopicId topic) {
        table.clear();
        endOffset = 0;
    }

    RetainedLimit limit() {
        return limit;
    }

    RetainedTable table() {
        return table;
    }

    CompletionStage<Void> load() {
        return syncSaved().thenRun(table::loaded);
    }

    CompletionStage<Void> syncSaved() {
        return Objects.requireNonNull(follower, "the store is started").sync();
    }

    void start(SharedReader reader, RetainedFeed ownFeed) {
        feed = ownFeed;
        follower = reader.replay(MqttTopics.RETAINED, all -> true, this);
    }

    void close() {
        TopicFollower own = follower;
        if (own != null) own.close();
    }
}

package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Match;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A session's reads of messages. After a poll has found nothing, the shell calls {@link Session#advance} when there may be more. */
public interface Subscribing {

    /**
     * A message that does not come from the session's position in the log. That of a shared subscription goes to another member unless it
     * is acknowledged before this one leaves.
     *
     * @param isRetained a counter below {@code $SYS} that is sent because of a SUBSCRIBE
     */
    record SharedDelivery(String filter, Message message, boolean isRetained, Runnable acknowledge) {}

    /** A temporary reader that begins at the {@link Subscribing#heads}, and drops its messages in the order of delivery. */
    interface Probe {
        void skipDue();

        boolean hasReached(Map<TopicIdPartition, EpochOffset> goal);

        /** Returns the last position. */
        Map<TopicIdPartition, EpochOffset> close();
    }

    /** Why the client may not subscribe to a valid filter, which may be shared. */
    @Nullable
    Reason refusal(String filter);

    /** Why the session may not get a further subscription now. @param bytes of its subscriptions */
    @Nullable
    Reason refusalToGrow(boolean isPersistent, long bytes);

    /** @param storedIn the topic of the message's record; null for the topic to which it would be routed */
    boolean mayReceive(Message message, @Nullable String storedIn);

    /** Precedes a SUBSCRIBE. Waits until the {@link #heads} have passed all messages that are committed now. */
    void prepare(List<String> filters, Runnable done);

    /** At most one probe is open. {@code onReady} runs when it may have further messages. */
    Probe probe(List<String> filters, Runnable onReady);

    /** Gives a position after all records that are acknowledged now, perhaps inside this call. */
    void findEnds(Consumer<Map<TopicIdPartition, EpochOffset>> done);

    /** Continues a subscription to a plain topic, whose messages come from {@link #pollShared}. */
    void resumeLog(String filter, Map<TopicIdPartition, EpochOffset> position);

    /** The offsets below which the messages of a subscription to a plain topic are acknowledged. */
    Map<TopicIdPartition, EpochOffset> logPosition(String filter);

    /** Returns those filters for which it is known at once that {@link #searchRetained} would find nothing and hold nothing back. */
    List<String> withoutRetained(List<String> filters);

    /** Waits until searches find all retained messages that are committed now. */
    void syncRetained(Runnable done);

    /** Whether an unread record was below the start of its log at the last {@link #syncRetained}. */
    boolean isDeleted(Origin origin);

    /** The offsets up to which this node has read. */
    Map<TopicIdPartition, EpochOffset> heads();

    /** Continues at an earlier {@link #position}. Without this call the session starts at the heads, with its first filter. */
    void resume(Map<TopicIdPartition, EpochOffset> position, List<String> filters);

    /** Whether the record was in a tail that its log has lost. */
    boolean isLost(Origin origin);

    boolean isLeaderless(TopicIdPartition partition);

    /** Whether a message of the MQTT topic waits for the partition, which may have an older value. */
    boolean waitsFor(String mqttTopic, TopicIdPartition partition);

    /** A shared filter joins its subscription, and any other is matched from the {@link #position} on. */
    void add(String filter);

    void remove(String filter);

    /** Has {@link #pollShared} give the counters that match an added filter below {@code $SYS}. */
    void sendCounters(String filter);

    @Nullable
    Match poll();

    @Nullable
    SharedDelivery pollShared();

    /** For each partition, the offset below which all matches have been polled. */
    Map<TopicIdPartition, EpochOffset> position();

    /** Reads a message again. Gives null if its record was deleted or lost, or the client may no longer receive it. */
    void read(TopicIdPartition partition, EpochOffset offset, Consumer<@Nullable Message> done);

    /** Gives the next page of {@link RetainedMessages#search}, without omitted values. It includes all records below the {@link #heads}. */
    void searchRetained(List<String> filters, String afterKey, Consumer<MqttShardPage> done);

    /** Gives null if the topic has no retained message. */
    default void readRetained(String topic, Consumer<@Nullable RetainedMessage> done) {
        searchRetained(
                List.of(topic),
                "",
                page -> done.accept(page.getEntriesCount() == 0 ? null : RetainedMessages.message(page.getEntries(0))));
    }

    void close();
}

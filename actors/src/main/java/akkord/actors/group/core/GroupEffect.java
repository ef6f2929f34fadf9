package akkord.actors.group.core;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.streams.InternalTopic;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The effects of a request. They run in order, after all events have been persisted. */
public sealed interface GroupEffect {

    record Persist(GroupEvent event) implements GroupEffect {}

    /** @param to called once; must not block */
    record Answer<R>(Consumer<R> to, R reply) implements GroupEffect {

        public void give() {
            to.accept(reply);
        }
    }

    /**
     * Ask the transaction coordinator which transaction the offsets belong to, and pass its reply to {@link
     * GroupCore#verified}.
     */
    record VerifyTransaction(UnverifiedCommit commit) implements GroupEffect {}

    /**
     * Delete the share state of these partitions of deleted topics. Best effort, because topic ids are never reused.
     */
    record ForgetShares(List<TopicIdPartition> partitions) implements GroupEffect {}

    /**
     * Create the internal topics of a Kafka Streams application, and pass the result to {@link GroupCore#topicsMade}.
     */
    record MakeTopics(List<InternalTopic> topics) implements GroupEffect {}

    /** A line for the cluster log. */
    record Tell(String kind, String message, Map<String, String> details) implements GroupEffect {}
}

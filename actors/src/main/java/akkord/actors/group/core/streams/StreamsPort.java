package akkord.actors.group.core.streams;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The output of the rules of a streams group. Each change is applied at once, and persisted before any reply or log
 * line. Times are in milliseconds.
 */
public interface StreamsPort {

    /** The last group epoch or generation, even if the group had another type then. */
    int generation();

    void keep(StreamsMember member);

    void replace(String formerId, StreamsMember by);

    void remove(String memberId, long nowMillis);

    void setTarget(StreamsTarget target);

    void setTopology(Topology topology);

    /** A member has requested the shutdown of the whole application. */
    void endAll(String memberId);

    <R> void answer(Consumer<R> to, R reply);

    /** Creates internal topics. The result is passed to {@link StreamsCoordination#topicsRefused}. */
    void makeTopics(List<InternalTopic> topics);

    /** Reports the group's rebalances to the cluster log. */
    Timeline timeline();

    /** Records a group's rebalances in terms of input partitions. */
    interface Timeline {

        /** Starts a rebalance, or adds a reason to the running one. */
        void begin(String reason, long nowMillis);

        /** @param now the new owner of each partition */
        void owned(Map<TopicPartition, String> now);

        /** Restores the owners after a restart of the coordinator, without reporting moves. */
        void recovered(Map<TopicPartition, String> known);

        /** Records that these partitions have no reader since {@code sinceMillis}. */
        void paused(Collection<TopicPartition> partitions, long sinceMillis);

        /** Ends the pause of partitions whose owner has received its assignment. */
        void given(Collection<TopicPartition> partitions, long nowMillis);

        void end(int generation, int members, long nowMillis);

        /** The member's name in the log. */
        String name(StreamsMember member);
    }
}

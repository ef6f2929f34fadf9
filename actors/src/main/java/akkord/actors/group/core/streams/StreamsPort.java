package akkord.actors.group.core.streams;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What the rules of a streams group lead to. A change is made at once, and persisted before anybody is answered or told; the
 * time is when things happened, in milliseconds.
 */
public interface StreamsPort {

    /** The last epoch of the group, whatever it was before. */
    int generation();

    void keep(StreamsMember member);

    void replace(String formerId, StreamsMember by);

    void remove(String memberId, long nowMillis);

    void setTarget(StreamsTarget target);

    void setTopology(Topology topology);

    /** A member has asked that all of them end. */
    void endAll(String memberId);

    <R> void answer(Consumer<R> to, R reply);

    /** The application is to have these. What comes of it is told by {@link StreamsCoordination#topicsRefused}. */
    void makeTopics(List<InternalTopic> topics);

    /** What people are told of the rebalances of the group. */
    Timeline timeline();

    /** The timeline of a group's rebalances, in partitions that its members read. */
    interface Timeline {

        /** One begins, or has one more reason. */
        void begin(String reason, long nowMillis);

        /** @param now who is to read what */
        void owned(Map<TopicPartition, String> now);

        /** What was known before a restart of the coordinator; nothing is told of it. */
        void recovered(Map<TopicPartition, String> known);

        /** Nobody reads these from then on. */
        void paused(Collection<TopicPartition> partitions, long sinceMillis);

        /** Somebody was told to read these. */
        void given(Collection<TopicPartition> partitions, long nowMillis);

        void end(int generation, int members, long nowMillis);

        /** What people know the member by. */
        String name(StreamsMember member);
    }
}

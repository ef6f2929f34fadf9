package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.StreamsEndAsked;
import akkord.actors.group.core.GroupEvent.StreamsMemberKept;
import akkord.actors.group.core.GroupEvent.StreamsMemberRemoved;
import akkord.actors.group.core.GroupEvent.StreamsMemberReplaced;
import akkord.actors.group.core.GroupEvent.StreamsTargetSet;
import akkord.actors.group.core.GroupEvent.StreamsTopologySet;
import akkord.actors.group.core.streams.StreamsMember;
import akkord.actors.group.core.streams.StreamsPort;
import akkord.actors.group.core.streams.StreamsTarget;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.Topology;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Translates the results of the streams rules into the group's events and effects. */
final class StreamsProtocol implements StreamsPort, StreamsPort.Timeline {

    private final GroupState state;
    private final Outbox out;
    private final RebalanceTimeline rebalances;

    StreamsProtocol(GroupState state, Outbox out, RebalanceTimeline rebalances) {
        this.state = state;
        this.out = out;
        this.rebalances = rebalances;
    }

    @Override
    public int generation() {
        return state.generation();
    }

    @Override
    public void keep(StreamsMember member) {
        out.emit(new StreamsMemberKept(member));
    }

    @Override
    public void replace(String formerId, StreamsMember by) {
        out.emit(new StreamsMemberReplaced(formerId, by));
    }

    @Override
    public void remove(String memberId, long nowMillis) {
        out.emit(new StreamsMemberRemoved(memberId, nowMillis));
    }

    @Override
    public void setTarget(StreamsTarget target) {
        out.emit(new StreamsTargetSet(target));
    }

    @Override
    public void setTopology(Topology topology) {
        out.emit(new StreamsTopologySet(topology));
    }

    @Override
    public void endAll(String memberId) {
        out.emit(new StreamsEndAsked(memberId));
    }

    @Override
    public <R> void answer(Consumer<R> to, R reply) {
        out.answer(to, reply);
    }

    @Override
    public void makeTopics(List<InternalTopic> topics) {
        out.makeTopics(topics);
    }

    @Override
    public Timeline timeline() {
        return this;
    }

    @Override
    public void begin(String reason, long nowMillis) {
        rebalances.begin(reason, nowMillis);
    }

    @Override
    public void owned(Map<TopicPartition, String> now) {
        rebalances.owned(now);
    }

    @Override
    public void recovered(Map<TopicPartition, String> known) {
        rebalances.recovered(known);
    }

    @Override
    public void paused(Collection<TopicPartition> partitions, long sinceMillis) {
        rebalances.paused(partitions, sinceMillis);
    }

    @Override
    public void given(Collection<TopicPartition> partitions, long nowMillis) {
        rebalances.given(partitions, nowMillis);
    }

    @Override
    public void end(int generation, int members, long nowMillis) {
        rebalances.end(generation, members, nowMillis);
    }

    @Override
    public String name(StreamsMember member) {
        return LogText.memberName(
                member.id(),
                member.instanceId(),
                member.profile().clientId(),
                member.profile().clientHost());
    }
}

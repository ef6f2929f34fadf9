package akkord.actors.group.core;

import akkord.actors.group.core.GroupEffect.Answer;
import akkord.actors.group.core.GroupEffect.ForgetShares;
import akkord.actors.group.core.GroupEffect.MakeTopics;
import akkord.actors.group.core.GroupEffect.Persist;
import akkord.actors.group.core.GroupEffect.Tell;
import akkord.actors.group.core.GroupEffect.VerifyTransaction;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.streams.InternalTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects the effects of a request. */
final class Outbox {

    private final GroupState state;
    private List<GroupEffect> effects = new ArrayList<>();

    Outbox(GroupState state) {
        this.state = state;
    }

    /** Applies the event now and adds an effect that persists it. */
    void emit(GroupEvent event) {
        state.apply(event);
        effects.add(new Persist(event));
    }

    <R> void answer(Consumer<R> to, R reply) {
        effects.add(new Answer<>(to, reply));
    }

    void tell(String kind, String message, Map<String, String> details) {
        effects.add(new Tell(kind, message, details));
    }

    void forgetShares(List<TopicIdPartition> partitions) {
        effects.add(new ForgetShares(partitions));
    }

    void verify(UnverifiedCommit commit) {
        effects.add(new VerifyTransaction(commit));
    }

    void makeTopics(List<InternalTopic> topics) {
        effects.add(new MakeTopics(topics));
    }

    List<GroupEffect> drain() {
        List<GroupEffect> drained = effects;
        effects = new ArrayList<>();
        return drained;
    }
}

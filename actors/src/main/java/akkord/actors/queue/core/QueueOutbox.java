package akkord.actors.queue.core;

import akkord.protocol.domain.Reason;
import akkord.protocol.domain.Refusal;
import akkord.protocol.queue.keeper.KeeperReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects the events and effects of a batch of requests. */
final class QueueOutbox {

    private final QueueState state;
    private List<QueueEvent> events = new ArrayList<>();
    private List<QueueEffect> effects = new ArrayList<>();

    QueueOutbox(QueueState state) {
        this.state = state;
    }

    /** Applies the event now. */
    void emit(QueueEvent event) {
        state.apply(event);
        events.add(event);
    }

    void add(QueueEffect effect) {
        effects.add(effect);
    }

    void answer(Consumer<KeeperReply> to, KeeperReply reply) {
        effects.add(new QueueEffect.Answer(to, reply));
    }

    void refuse(Consumer<KeeperReply> to, Reason reason, String message) {
        answer(to, new KeeperReply.Refused(new Refusal(reason, message)));
    }

    QueueDecision drain() {
        QueueDecision decision = new QueueDecision(events, effects);
        events = new ArrayList<>();
        effects = new ArrayList<>();
        return decision;
    }
}

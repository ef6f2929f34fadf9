package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FilterTrie;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the retained messages of some subscriptions, in steps that each look at one topic. A single filter skips the topics that it
 * cannot match. Many filters share one pass over all topics, because each filter such as {@code fleet/+/alarm} visits the whole fleet.
 * Each subscription's {@link Subscription#retainedAfter} shows how far it has come, so another node can continue.
 */
final class RetainedSearch {
    record Found(Subscription subscription, RetainedMessage retained) {}

    private final RetainedMessages messages;
    private final List<Subscription> subscriptions;
    private final FilterTrie<Subscription> filters = new FilterTrie<>(FilterSyntax.MQTT);

    /** The subscriptions that match the {@link #topic} and have not had its message. */
    private final ArrayDeque<Subscription> matching = new ArrayDeque<>(1);

    private String topic;
    private boolean isDone;

    RetainedSearch(RetainedMessages messages, List<Subscription> subscriptions) {
        this.messages = messages;
        this.subscriptions = subscriptions;
        subscriptions.forEach(each -> filters.add(each.filter, each));
        topic = subscriptions.stream()
                .map(each -> Objects.requireNonNull(each.retainedAfter))
                .min(RetainedMessages::compare)
                .orElseThrow();
    }

    boolean isDone() {
        return isDone;
    }

    /** Null if this step has found nothing. */
    @Nullable
    Found step() {
        if (matching.isEmpty()) nextTopic();
        Subscription next = matching.poll();
        if (next == null || next.retainedAfter == null || RetainedMessages.compare(topic, next.retainedAfter) <= 0)
            return null;
        next.retainedAfter = topic;
        RetainedMessage retained = messages.get(topic);
        return retained == null ? null : new Found(next, retained);
    }

    private void nextTopic() {
        RetainedMessage next = subscriptions.size() == 1
                ? messages.nextCandidate(subscriptions.get(0).filter, topic)
                : messages.after(topic);
        if (next == null) {
            isDone = true;
            subscriptions.forEach(each -> each.retainedAfter = null);
            return;
        }
        topic = next.message().topic();
        filters.match(topic, matching::add);
    }
}

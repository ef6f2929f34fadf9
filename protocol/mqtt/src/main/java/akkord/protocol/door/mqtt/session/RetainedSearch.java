package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FilterTrie;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the retained messages of some subscriptions, a page at a time. Each subscription's {@link Subscription#retainedAfter} shows
 * how far it has come, so another node can continue.
 */
final class RetainedSearch {

    record Found(Subscription subscription, RetainedMessage retained) {}

    /** A larger page is a single message. It is read again if the client cannot take it at once. */
    private static final int KEPT_BYTES_MAX = 64 << 10;

    private final List<Subscription> subscriptions;

    /** Null until a page has an entry. Many searches find none. */
    private @Nullable FilterTrie<Subscription> filters;
    /** The subscriptions that match the page's current entry and have not had its message. */
    private final ArrayDeque<Subscription> matching = new ArrayDeque<>(1);

    private @Nullable MqttShardPage page;
    private int nextEntry;
    /** The key after which the page begins. */
    private String after;

    private boolean isDone;

    RetainedSearch(List<Subscription> subscriptions) {
        this.subscriptions = subscriptions;
        after = subscriptions.stream()
                .map(each -> RetainedMessages.key(Objects.requireNonNull(each.retainedAfter)))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    List<String> filters() {
        return subscriptions.stream().map(each -> each.filter).toList();
    }

    String after() {
        return after;
    }

    boolean isDone() {
        return isDone;
    }

    boolean needsPage() {
        return page == null;
    }

    long bytes() {
        return page == null ? 0 : page.getSerializedSize();
    }

    void accept(MqttShardPage next) {
        page = next;
        nextEntry = 0;
        matching.clear();
    }

    void holdBack(Map<TopicIdPartition, EpochOffset> unreached, Map<TopicIdPartition, EpochOffset> position) {
        subscriptions.forEach(each -> each.holdBack(unreached, position));
    }

    void undoRelease() {
        subscriptions.forEach(Subscription::undoRelease);
    }

    void dropLargePage() {
        if (page != null && page.getEntriesCount() == 1 && bytes() > KEPT_BYTES_MAX) page = null;
    }

    /** Ends the search if its page shows that no further message matches. */
    boolean finishIfEmpty() {
        MqttShardPage own = Objects.requireNonNull(page);
        if (own.getEntriesCount() == 0 && !own.hasScannedTo() && own.getUnreachedCount() == 0) step();
        return isDone;
    }

    /** Null if this step has found nothing. */
    @Nullable
    Found step() {
        MqttShardPage own = Objects.requireNonNull(page);
        if (matching.isEmpty() && nextEntry < own.getEntriesCount())
            trie().match(RetainedMessages.topic(own.getEntries(nextEntry++).getKey()), matching::add);
        Subscription next = matching.poll();
        Found found = next == null ? null : found(next, own.getEntries(nextEntry - 1));
        if (matching.isEmpty() && nextEntry == own.getEntriesCount()) {
            page = null;
            after = own.getScannedTo();
            isDone = !own.hasScannedTo() || subscriptions.stream().allMatch(each -> each.retainedAfter == null);
            if (isDone) subscriptions.forEach(each -> each.retainedAfter = null);
        }
        return found;
    }

    private FilterTrie<Subscription> trie() {
        if (filters == null) {
            filters = new FilterTrie<>(FilterSyntax.MQTT);
            for (Subscription each : subscriptions) filters.add(each.filter, each);
        }
        return filters;
    }

    private static @Nullable Found found(Subscription subscription, MqttShardEntry entry) {
        if (subscription.retainedAfter == null
                || entry.getKey().compareTo(RetainedMessages.key(subscription.retainedAfter)) <= 0) return null;
        subscription.retainedAfter = RetainedMessages.topic(entry.getKey());
        return new Found(subscription, RetainedMessages.message(entry));
    }
}

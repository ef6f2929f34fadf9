package akkord.protocol.door.mqtt.connection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.session.Subscribing.SharedDelivery;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.Subscriber;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.time.Stages;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One client's subscriptions to plain topics, whose filters are {@code $log/TOPIC[@START][/KEY]}. Each has its own position, which stays
 * before the first message that the client has not acknowledged. Event loop only.
 */
final class LogSubscriptions {
    /** Each subscription may have the node read a further topic. */
    private static final int SUBSCRIPTIONS_MAX = 100;

    /** After all subscriptions together have skipped so many records, the event loop serves its other connections first. */
    private static final int SKIPPED_PER_TURN_MAX = 1000;

    /** MQTT's syntax, in which wildcards also match a key that begins with {@code $}: it is never the first level of a message's topic. */
    private static final FilterSyntax KEYS = new FilterSyntax('/', "+", "#", false);

    /** @param prefix the filter's first two levels, with which its messages' topics begin */
    private record LogFilter(
            String text,
            String prefix,
            String topic,
            @Nullable String start) {
        static LogFilter of(String text) {
            String level = TopicFilters.levels(text).get(1);
            int at = level.indexOf('@');
            return new LogFilter(
                    text,
                    TopicFilters.LOG + level,
                    at < 0 ? level : level.substring(0, at),
                    at < 0 ? null : level.substring(at + 1));
        }

        /** The shared reader matches this for all subscribers at once, and not on their event loops. */
        String keyFilter() {
            return text.equals(prefix) ? KEYS.many() : text.substring(prefix.length() + 1);
        }
    }

    private record Reader(LogFilter filter, Subscriber subscriber, Set<Origin> unacknowledged) {}

    private final Broker broker;
    private final ClientAccess access;
    private final ConnectionLoop loop;

    /** By filter, the next in turn first. */
    private final Map<String, Reader> readers = new LinkedHashMap<>();

    // The results of the last call of prepare, by filter.
    private final Map<String, Subscriber> prepared = new HashMap<>();
    private final Map<String, Reason> refusals = new HashMap<>();

    private int skipped;
    private boolean isClosed;

    LogSubscriptions(Broker broker, ClientAccess access, ConnectionLoop loop) {
        this.broker = broker;
        this.access = access;
        this.loop = loop;
    }

    /** Checks the filters of a SUBSCRIBE, and opens their readers. Never fails. */
    CompletionStage<Void> prepare(List<String> filters) {
        closeUnused();
        refusals.clear();
        return CompletableFuture.allOf(filters.stream()
                .filter(filter -> !readers.containsKey(filter))
                .limit(Math.max(0, SUBSCRIPTIONS_MAX - readers.size()))
                .map(filter -> prepare(LogFilter.of(filter)))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> prepare(LogFilter filter) {
        Reason refusal = access.refusalToRead(
                TopicFilters.LOG + filter.topic + filter.text.substring(filter.prefix.length()), filter.topic);
        if (refusal != null) return completedFuture(refusals.put(filter.text, refusal));
        return completedFuture(filter)
                .thenCompose(this::open)
                .whenCompleteAsync(
                        (subscriber, failure) -> {
                            if (failure != null) refusals.put(filter.text, reasonOf(failure));
                            else if (isClosed || prepared.putIfAbsent(filter.text, subscriber) != null)
                                subscriber.close();
                        },
                        loop)
                .handle((subscriber, noted) -> filter);
    }

    private static Reason reasonOf(Throwable failure) {
        CallFailure why = CallFailure.of(failure);
        if (Stages.cause(failure) instanceof RefusedException refused
                && refused.refusal().code() == ErrorCode.POLICY_VIOLATION)
            return new Reason(ReasonCode.QUOTA_EXCEEDED, why.getMessage());
        return new Reason(
                why.isRetriable() ? ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR : ReasonCode.TOPIC_FILTER_INVALID,
                why.getMessage());
    }

    private CompletionStage<Subscriber> open(LogFilter filter) {
        TopicName.refusal(filter.topic).ifPresent(why -> {
            throw new RefusedException(why);
        });
        // These topics would show the messages that a rule denies.
        if (InternalTopics.mayInclude(filter.topic) || filter.topic.startsWith(TopicName.MQTT_SHARE_PREFIX))
            throw new RefusedException(
                    ErrorCode.INVALID_TOPIC_EXCEPTION, "topic " + filter.topic + " is the cluster's own");
        return broker.services().sharedReader().stream(
                broker.services().ownClient().login(),
                filter.topic,
                KEYS,
                filter.keyFilter(),
                StreamStart.of(filter.start),
                loop::wake);
    }

    @Nullable
    Reason refusal(String filter) {
        if (readers.containsKey(filter) || prepared.containsKey(filter)) return null;
        return refusals.getOrDefault(
                filter,
                new Reason(
                        ReasonCode.QUOTA_EXCEEDED,
                        "a session has at most " + SUBSCRIPTIONS_MAX + " subscriptions to " + TopicFilters.LOG));
    }

    void add(String filter) {
        readers.put(
                filter,
                new Reader(LogFilter.of(filter), Objects.requireNonNull(prepared.remove(filter)), new HashSet<>()));
    }

    /** Reads with the node's login, because the connection applies the client's quota, and a lost right only pauses the subscription. */
    void resume(String text, Map<TopicIdPartition, EpochOffset> position) {
        LogFilter filter = LogFilter.of(text);
        Subscriber subscriber = broker.services()
                .sharedReader()
                .resume(
                        broker.services().ownClient().login(),
                        filter.topic,
                        KEYS,
                        filter.keyFilter(),
                        position,
                        loop::wake);
        readers.put(text, new Reader(filter, subscriber, new HashSet<>()));
    }

    void remove(String filter) {
        Reader reader = readers.remove(filter);
        if (reader != null) reader.subscriber.close();
    }

    Map<TopicIdPartition, EpochOffset> position(String filter) {
        Reader reader = Objects.requireNonNull(readers.get(filter));
        Map<TopicIdPartition, EpochOffset> position = new HashMap<>(reader.subscriber.position());
        for (Origin sent : reader.unacknowledged)
            position.merge(sent.partition(), new EpochOffset(sent.offset(), sent.leaderEpoch()), EpochOffset::min);
        return position;
    }

    @Nullable
    SharedDelivery poll() {
        if (isTurnOver()) return null;
        for (Reader reader : List.copyOf(readers.values())) {
            SharedDelivery next = access.mayRead(reader.filter.topic) ? poll(reader) : null;
            if (next == null && !isTurnOver()) continue;
            readers.put(reader.filter.text, readers.remove(reader.filter.text));
            return next;
        }
        return null;
    }

    private @Nullable SharedDelivery poll(Reader reader) {
        for (; !isTurnOver(); skipped++) {
            Match match = reader.subscriber.poll();
            if (match == null) return null;
            LogRecord record = match.record().record();
            String name = nameOf(reader.filter, MessageRecords.topic("", record.keyOrEmpty()));
            if (name == null) continue;
            Origin sent = new Origin(match.record().partition(), record.offset(), record.leaderEpoch());
            reader.unacknowledged.add(sent);
            loop.payloads().note(match.record());
            LogRecord placed = record.withHeader(MessageHeaders.of(
                            "mqtt-user-akkord-partition",
                            Integer.toString(sent.partition().partition())))
                    .withHeader(MessageHeaders.of("mqtt-user-akkord-offset", Long.toString(sent.offset())));
            return new SharedDelivery(
                    reader.filter.text,
                    MessageRecords.message(name, placed.valueOrEmpty(), placed.headers())
                            .notRetained(),
                    false,
                    () -> reader.unacknowledged.remove(sent));
        }
        loop.after(0, () -> {
            skipped = 0;
            loop.wake();
        });
        return null;
    }

    private boolean isTurnOver() {
        return skipped == SKIPPED_PER_TURN_MAX;
    }

    /** Returns the message's MQTT topic, or null if the client does not get it. The key is empty unless it is a valid topic. */
    private @Nullable String nameOf(LogFilter filter, String key) {
        if (access.isDenied(TopicFilters.LOG + filter.topic + "/" + key)
                || (broker.state().routes().isRouted(filter.topic) && access.isDenied(key))) return null;
        boolean showsKey = !key.isEmpty()
                && !filter.text.equals(filter.prefix)
                && 3 * (filter.prefix.length() + key.length()) < TopicFilters.BYTES_MAX;
        String name = showsKey ? filter.prefix + "/" + key : filter.prefix;
        return TopicFilters.covers(filter.text, name) ? name : null;
    }

    /** The session may refuse a filter after it was prepared. */
    void closeUnused() {
        prepared.values().forEach(Subscriber::close);
        prepared.clear();
    }

    void close() {
        isClosed = true;
        closeUnused();
        readers.values().forEach(reader -> reader.subscriber.close());
    }
}

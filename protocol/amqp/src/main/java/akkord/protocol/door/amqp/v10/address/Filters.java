package akkord.protocol.door.amqp.v10.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.message.OutgoingMessage;
import akkord.protocol.door.amqp.v10.message.Selector;
import akkord.protocol.services.queue.StreamStart;
import com.google.common.hash.Hashing;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Source;

/**
 * The filters of a source that the node applies. Others are left out of its attach, which tells the client so.
 *
 * @param selector empty for none
 * @param entries the filters as the client has named them
 */
public record Filters(String selector, boolean noLocal, Map<Symbol, Object> entries) {

    private static final UnsignedLong SELECTOR_CODE = UnsignedLong.valueOf(0x468c_0000_0004L);
    private static final UnsignedLong NO_LOCAL_CODE = UnsignedLong.valueOf(0x468c_0000_0003L);
    private static final long TIMESTAMP_MIN = 1_000_000_000_000L;
    private static final Symbol SELECTOR_NAME = Symbol.valueOf("apache.org:selector-filter:string");
    private static final Symbol NO_LOCAL_NAME = Symbol.valueOf("apache.org:no-local-filter:list");

    private static final Symbol STREAM_OFFSET = Symbol.valueOf("rabbitmq:stream-offset-spec");

    /** Reads where a receiver of a stream begins, from RabbitMQ's filter or from the address. Adds that filter to the entries. */
    public StreamStart takeStreamStart(Source source) {
        Map<?, ?> offered = Objects.requireNonNullElse(source.getFilter(), Map.of());
        for (Map.Entry<?, ?> entry : offered.entrySet()) {
            if (!(entry.getKey() instanceof Symbol name)) continue;
            Object value = entry.getValue() instanceof DescribedType filter ? filter.getDescribed() : entry.getValue();
            if (!STREAM_OFFSET.equals(entry.getValue() instanceof DescribedType filter ? filter.getDescriptor() : name))
                continue;
            // The codec gives a timestamp as a plain long, and no log has this many records.
            boolean isTime = value instanceof Long number && number >= TIMESTAMP_MIN;
            StreamStart start = StreamStart.of(
                    isTime
                            ? Instant.ofEpochMilli((Long) value)
                            : value instanceof Date time ? time.toInstant() : value);
            entries.put(
                    name,
                    new UnknownDescribedType(
                            STREAM_OFFSET,
                            isTime ? new Date(start.value()) : Objects.requireNonNullElse(value, "next")));
            return start;
        }
        return StreamStart.of(Address.offsetIn(source.getAddress()).orElse(null));
    }

    /** @param isTopic false for a queue, on which no-local has no meaning */
    public static Filters of(Source source, boolean isTopic) {
        String selector = "";
        boolean noLocal = false;
        Map<Symbol, Object> entries = new LinkedHashMap<>();
        Map<?, ?> offered = Objects.requireNonNullElse(source.getFilter(), Map.of());
        for (Map.Entry<?, ?> entry : offered.entrySet()) {
            if (!(entry.getKey() instanceof Symbol name && entry.getValue() instanceof DescribedType filter)) continue;
            Object kind = filter.getDescriptor();
            if (SELECTOR_CODE.equals(kind) || SELECTOR_NAME.equals(kind)) {
                if (!(filter.getDescribed() instanceof String text) || !selector.isEmpty())
                    throw AmqpException.invalid("a source may have one selector, which must be a string");
                selector = text.strip();
                entries.put(name, filter);
            } else if (isTopic && (NO_LOCAL_CODE.equals(kind) || NO_LOCAL_NAME.equals(kind))) {
                noLocal = true;
                entries.put(name, new UnknownDescribedType(kind, List.of()));
            }
        }
        return new Filters(selector, noLocal, entries);
    }

    /** Under the names that Qpid JMS uses. */
    static Filters of(String selector, boolean noLocal) {
        Map<Symbol, Object> entries = new LinkedHashMap<>();
        if (!selector.isEmpty())
            entries.put(Symbol.valueOf("jms-selector"), new UnknownDescribedType(SELECTOR_CODE, selector));
        if (noLocal) entries.put(Symbol.valueOf("no-local"), new UnknownDescribedType(NO_LOCAL_CODE, List.of()));
        return new Filters(selector, noLocal, entries);
    }

    /**
     * @param origin of the messages that the consumer's own client publishes
     * @throws AmqpException if the selector is wrong
     */
    public Predicate<OutgoingMessage> compile(String origin) {
        Predicate<OutgoingMessage> selects = selector.isEmpty() ? message -> true : new Selector(selector)::matches;
        return noLocal ? selects.and(message -> !message.isFrom(origin)) : selects;
    }

    /** Returns the short name that stands for a container in the messages that it has published. */
    public static String originOf(String container) {
        return Hashing.farmHashFingerprint64().hashString(container, UTF_8).toString();
    }

    /** Returns a short name for the selector, unless there is none or its result for a message can change. */
    public Optional<String> selectorId() {
        if (selector.isEmpty() || selector.contains("JMSRedelivered") || selector.contains("JMSXDeliveryCount"))
            return Optional.empty();
        return Optional.of(Hashing.sha256().hashString(selector, UTF_8).toString());
    }
}

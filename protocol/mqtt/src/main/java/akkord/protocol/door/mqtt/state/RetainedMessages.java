package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.grpc.v1.MqttRetainedLevel;
import akkord.protocol.grpc.v1.MqttRetainedMessage;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FilterTrie;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The retained messages of one shard. Topics are sorted level by level, so a search skips the subtrees that cannot match, as in a trie,
 * and a subscriber can continue after the last topic that it got. Not thread-safe, except for {@link #bytes} and {@link #mayMatch}.
 */
public final class RetainedMessages {

    /** Replaces '/' in the keys. It sorts before every character of a topic, so a topic's subtree follows it directly. */
    private static final char SEPARATOR = '\0';
    /** Appended to a key, sorts after the key's whole subtree and before everything else that follows. */
    private static final char AFTER_SUBTREE = '\1';

    /** A subscriber holds a page of every shard, so they are small, and leave out larger messages. */
    private static final int PAGE_BYTES = 2 << 10;

    private static final int PAGE_KEYS_MAX = 500;
    private static final int LEVELS_PAGE_BYTES = 32 << 10;
    private static final int LISTED_PAYLOAD_BYTES_MAX = 256;
    /** Only the clients that have published most recently are counted. One that fills the store is among them. */
    private static final int PUBLISHERS_MAX = 512;

    private static final int TIME_DIGITS = 16;

    private static final int HASH_BITS = 17;

    private static final SortedTable.Codec<RetainedMessage> CODEC = new SortedTable.Codec<>() {
        @Override
        public ByteString encode(RetainedMessage retained) {
            return MqttRetainedMessage.newBuilder()
                    .setRecord(RecordProtos.proto(
                            retained.record().with(null, retained.message().payload())))
                    // A node of 0.4.0 may skip a message at QoS 2 unless this is negative.
                    .setSentAt(-1)
                    .build()
                    .toByteString();
        }

        @Override
        public RetainedMessage decode(String key, ByteString bytes) {
            return message(Pages.entry(key, bytes));
        }

        @Override
        public long weight(RetainedMessage retained) {
            return RetainedMessages.weight(retained.message());
        }
    };

    /** Some filters, prepared for the searches of several shards. Several with a {@code +} share one pass over all topics; others skip topics. */
    public static final class Matcher {
        private final FilterTrie<String> trie = new FilterTrie<>(FilterSyntax.MQTT);
        private final @Nullable List<String> levels;
        /** The first key of each filter, if each matches one range of keys. A search then skips the gaps between them. */
        private final NavigableSet<String> starts = new TreeSet<>();

        public Matcher(List<String> filters) {
            levels = filters.size() == 1 ? TopicFilters.levels(filters.get(0)) : null;
            if (levels != null) return;
            filters.forEach(filter -> trie.add(filter, filter));
            if (filters.stream().anyMatch(filter -> filter.contains("+") || filter.equals("#"))) return;
            for (String filter : filters) starts.add(key(filter.replace("/#", "")));
        }

        private @Nullable String skip(String key) {
            if (levels != null) return RetainedMessages.skip(levels, key);
            if (trie.matchesAny(topic(key))) return null;
            return starts.isEmpty() ? key + SEPARATOR : Objects.requireNonNullElse(starts.higher(key), "");
        }
    }

    private final SortedTable<RetainedMessage> byKey;
    /** The time of expiry in hexadecimal digits, followed by the topic. */
    private final SortedTable<Boolean> byExpiry;

    private final Map<String, Long> bytesByPublisher = new LinkedHashMap<>(16, 0.75f, true);
    private final AtomicLong bytes = new AtomicLong();
    private long count;

    /** A bit for the hash of each topic that has had a message since the table was last empty. Null while it is empty. */
    private volatile @Nullable AtomicLongArray hashes;

    public RetainedMessages(SortedTable.Factory tables) {
        byKey = tables.create(CODEC);
        byExpiry = tables.create(SortedTable.KEYS_ONLY);
    }

    /** The size with which a retained message counts against the limit. */
    public static long weight(Message message) {
        return message.payload().isEmpty()
                ? 0
                : message.weight()
                        + message.topic().length()
                        + message.publisher().length();
    }

    /** The key of a topic in pages, which sorts in the order of a search. */
    public static String key(String topic) {
        return topic.replace('/', SEPARATOR);
    }

    public static String topic(String key) {
        return key.replace(SEPARATOR, '/');
    }

    /** Decodes an entry of {@link #search} or {@link #read}. */
    public static RetainedMessage message(MqttShardEntry entry) {
        MqttRetainedMessage stored = Pages.value(entry, MqttRetainedMessage.parser());
        LogRecord record = RecordProtos.record(stored.getRecord());
        return new RetainedMessage(
                MessageRecords.message(topic(entry.getKey()), record.valueOrEmpty(), record.headers()),
                Origin.of(record));
    }

    /** A message with an empty payload removes the topic's retained message. */
    public void set(RetainedMessage next) {
        String topic = next.message().topic();
        if (next.message().payload().isEmpty()) {
            remove(topic);
            return;
        }
        account(get(topic), -1);
        addHash(topic);
        byKey.put(key(topic), next);
        account(next, 1);
    }

    void remove(String topic) {
        account(get(topic), -1);
        byKey.remove(key(topic));
        if (count == 0) hashes = null;
    }

    /** False only if no message matches the filter. Does not read the table. */
    public boolean mayMatch(String filter) {
        AtomicLongArray known = hashes;
        if (known == null) return false;
        int hash = hash(filter);
        return !TopicFilters.isName(filter) || (known.get(hash / Long.SIZE) & (1L << hash)) != 0;
    }

    private void addHash(String topic) {
        AtomicLongArray known = hashes;
        if (known == null) known = new AtomicLongArray((1 << HASH_BITS) / Long.SIZE);
        int hash = hash(topic);
        known.set(hash / Long.SIZE, known.get(hash / Long.SIZE) | (1L << hash));
        hashes = known;
    }

    private static int hash(String topic) {
        return (topic.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - HASH_BITS);
    }

    public @Nullable RetainedMessage get(String topic) {
        return byKey.get(key(topic));
    }

    /** The topic that follows {@code after}; the first topic if that is empty. */
    public @Nullable String topicAfter(String after) {
        String key = byKey.higherKey(key(after));
        return key == null ? null : topic(key);
    }

    /** Returns a page with the topic's message, whatever its size. */
    public MqttShardPage read(String topic) {
        MqttShardPage.Builder page = MqttShardPage.newBuilder();
        RetainedMessage retained = get(topic);
        if (retained != null) page.addEntries(Pages.entry(key(topic), CODEC.encode(retained)));
        return page.build();
    }

    /** Returns the next matching messages. The work is bounded, so the page may be empty although the search goes on. */
    public MqttShardPage search(Matcher matcher, String afterKey) {
        MqttShardPage.Builder page = MqttShardPage.newBuilder();
        long pageBytes = 0;
        String key = byKey.higherKey(afterKey);
        for (int keys = 1; key != null; keys++) {
            String seek = matcher.skip(key);
            if (seek == null) {
                long weight = byKey.weight(key);
                MqttShardEntry entry = weight > PAGE_BYTES
                        ? MqttShardEntry.newBuilder()
                                .setKey(key)
                                .setOmittedBytes(weight)
                                .build()
                        : read(topic(key)).getEntries(0);
                pageBytes += entry.getSerializedSize() + entry.getOmittedBytes();
                page.addEntries(entry);
            } else if (seek.isEmpty()) break;
            if (keys == PAGE_KEYS_MAX || pageBytes >= PAGE_BYTES)
                return page.setScannedTo(key).build();
            key = seek == null ? byKey.higherKey(key) : byKey.ceilingKey(seek);
        }
        return page.build();
    }

    /** Returns a page of {@link MqttRetainedLevel}. @param prefix empty, or a topic followed by '/' */
    public MqttShardPage levels(String prefix, @Nullable String after) {
        String start = key(prefix);
        MqttShardPage.Builder page = MqttShardPage.newBuilder();
        long pageBytes = 0;
        String key = byKey.ceilingKey(after == null ? start : start + after + AFTER_SUBTREE);
        while (key != null && key.startsWith(start)) {
            String own = key.substring(0, levelEnd(key, start.length()));
            String child = byKey.higherKey(own);
            MqttRetainedLevel.Builder level = MqttRetainedLevel.newBuilder()
                    .setLevel(own.substring(start.length()))
                    .setHasChildren(child != null && child.startsWith(own + SEPARATOR));
            RetainedMessage retained = byKey.get(own);
            if (retained != null) {
                ByteString payload = retained.message().payload();
                level.setSize(payload.size())
                        .setQos(retained.message().qos())
                        .setPayload(payload.substring(0, Math.min(payload.size(), LISTED_PAYLOAD_BYTES_MAX)));
            }
            page.addEntries(Pages.entry(level.getLevel(), level.build().toByteString()));
            pageBytes += own.length() + level.getSize();
            if (page.getEntriesCount() == PAGE_KEYS_MAX || pageBytes >= LEVELS_PAGE_BYTES)
                return page.setScannedTo(level.getLevel()).build();
            key = byKey.ceilingKey(own + AFTER_SUBTREE);
        }
        return page.build();
    }

    /** Removes a bounded number of expired messages, and returns their topics. */
    List<String> removeExpired(long nowMillis) {
        List<String> topics = new ArrayList<>();
        while (topics.size() < PAGE_KEYS_MAX) {
            String first = byExpiry.ceilingKey("");
            if (first == null || HexFormat.fromHexDigitsToLong(first, 0, TIME_DIGITS) > nowMillis) break;
            topics.add(first.substring(TIME_DIGITS));
            remove(first.substring(TIME_DIGITS));
        }
        return topics;
    }

    /** The sum of {@link #weight}. */
    public long bytes() {
        return bytes.get();
    }

    public long bytesOfTopic(String topic) {
        return byKey.weight(key(topic));
    }

    public long bytesOfPublisher(String clientId) {
        return bytesByPublisher.getOrDefault(clientId, 0L);
    }

    public long count() {
        return count;
    }

    /** Null if the key matches. Otherwise the lowest later key that may match, or the empty string if none can. */
    private static @Nullable String skip(List<String> filter, String key) {
        int at = 0;
        for (int index = 0; index < filter.size(); index++) {
            String wanted = filter.get(index);
            boolean isWildcard = wanted.equals("+") || wanted.equals("#");
            if (index == 0 && isWildcard && key.startsWith("$")) return String.valueOf((char) ('$' + 1));
            if (wanted.equals("#")) return null;
            if (at > key.length()) return key + SEPARATOR;
            int end = levelEnd(key, at);
            int order = isWildcard ? 0 : key.substring(at, end).compareTo(wanted);
            if (order < 0) return key.substring(0, at) + wanted;
            if (order > 0) return index == 0 ? "" : key.substring(0, at - 1) + AFTER_SUBTREE;
            at = end + 1;
        }
        return at > key.length() ? null : key.substring(0, at - 1) + AFTER_SUBTREE;
    }

    private static int levelEnd(String key, int from) {
        int end = key.indexOf(SEPARATOR, from);
        return end < 0 ? key.length() : end;
    }

    private void account(@Nullable RetainedMessage retained, int sign) {
        if (retained == null) return;
        Message message = retained.message();
        long change = sign * weight(message);
        bytes.addAndGet(change);
        count += sign;
        bytesByPublisher.put(message.publisher(), Math.max(0, bytesOfPublisher(message.publisher()) + change));
        if (bytesByPublisher.size() > PUBLISHERS_MAX)
            bytesByPublisher.remove(bytesByPublisher.keySet().iterator().next());
        if (message.properties().expiresAtMillis() == 0) return;
        String expiry = HexFormat.of().toHexDigits(message.properties().expiresAtMillis()) + message.topic();
        if (sign > 0) byExpiry.put(expiry, true);
        else byExpiry.remove(expiry);
    }
}

package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One node's copy of the retained messages. Topics are sorted level by level, so a search skips the subtrees that cannot match, as in
 * a trie, and a subscriber can continue after the last topic that it got. Any thread.
 */
public final class RetainedMessages {

    /** Replaces '/' in the keys. It sorts before every character of a topic, so a topic's subtree follows it directly. */
    private static final char SEPARATOR = '\0';

    /** Appended to a key, sorts after the key's whole subtree and before everything else that follows. */
    private static final char AFTER_SUBTREE = '\1';

    /** One level below a prefix. @param message null if only deeper topics have one */
    public record Level(String name, @Nullable Message message, boolean hasChildren) {}

    private final NavigableMap<String, RetainedMessage> byKey = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger count = new AtomicInteger();
    private final Map<String, Long> bytesByPublisher = new ConcurrentHashMap<>();

    /** An estimate of the heap that a retained message takes. */
    public static long weight(Message message) {
        return message.payload().isEmpty()
                ? 0
                : message.weight()
                        + message.topic().length()
                        + message.publisher().length();
    }

    /** A message with an empty payload removes the topic's retained message. */
    public void set(RetainedMessage next) {
        Message message = next.message();
        String key = key(message.topic());
        boolean removes = message.payload().isEmpty();
        account(removes ? byKey.remove(key) : byKey.put(key, next), -1);
        if (!removes) account(next, 1);
    }

    public @Nullable RetainedMessage get(String topic) {
        return byKey.get(key(topic));
    }

    /** The message of the topic that follows {@code after}; of the first topic if that is empty. */
    public @Nullable RetainedMessage after(String after) {
        Map.Entry<String, RetainedMessage> entry = byKey.higherEntry(key(after));
        return entry == null ? null : entry.getValue();
    }

    /**
     * One step of a search: the next message after the topic {@code after} that may match the filter. It skips topics that cannot match,
     * and the caller checks the result. Null if no later topic matches.
     */
    public @Nullable RetainedMessage nextCandidate(String filter, String after) {
        Map.Entry<String, RetainedMessage> entry = byKey.higherEntry(key(after));
        String seek = entry == null ? null : skip(TopicFilters.levels(filter), entry.getKey());
        if (seek != null) entry = seek.isEmpty() ? null : byKey.ceilingEntry(seek);
        return entry == null ? null : entry.getValue();
    }

    /** Compares topics in the order of a search. */
    public static int compare(String topic, String other) {
        return key(topic).compareTo(key(other));
    }

    /** @param prefix empty, or a topic followed by '/' */
    public List<Level> levels(String prefix, @Nullable String after, int most) {
        String start = key(prefix);
        List<Level> levels = new ArrayList<>();
        String key = byKey.ceilingKey(after == null ? start : start + after + AFTER_SUBTREE);
        while (key != null && key.startsWith(start) && levels.size() < most) {
            String own = key.substring(0, levelEnd(key, start.length()));
            String child = byKey.higherKey(own);
            RetainedMessage retained = byKey.get(own);
            levels.add(new Level(
                    own.substring(start.length()),
                    retained == null ? null : retained.message(),
                    child != null && child.startsWith(own + SEPARATOR)));
            key = byKey.ceilingKey(own + AFTER_SUBTREE);
        }
        return levels;
    }

    /** Returns the topics of the removed messages. */
    List<String> removeExpired(long nowMillis) {
        List<String> topics = new ArrayList<>();
        byKey.forEach((key, retained) -> {
            if (!retained.message().hasExpired(nowMillis) || !byKey.remove(key, retained)) return;
            account(retained, -1);
            topics.add(retained.message().topic());
        });
        return topics;
    }

    public void clear() {
        byKey.keySet().forEach(key -> account(byKey.remove(key), -1));
    }

    /** An estimate of the heap. */
    public long bytes() {
        return bytes.get();
    }

    /** The part of {@link #bytes} that one client id has published. */
    public long bytesOf(String publisher) {
        return bytesByPublisher.getOrDefault(publisher, 0L);
    }

    public int count() {
        return count.get();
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

    private static String key(String topic) {
        return topic.replace('/', SEPARATOR);
    }

    private void account(@Nullable RetainedMessage retained, int sign) {
        if (retained == null) return;
        Message message = retained.message();
        long change = sign * weight(message);
        bytes.addAndGet(change);
        bytesByPublisher.merge(message.publisher(), change, (held, more) -> held + more == 0 ? null : held + more);
        count.addAndGet(sign);
    }
}

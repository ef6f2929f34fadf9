package akkord.protocol.engine.topic;

import akkord.protocol.grpc.v1.SqlNotice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Counts the records of one topic that could not be read as they are, by what was wrong. Any thread. */
public final class Problems {

    private static final class Count {
        long records;
        String first = "";
    }

    private final String topic;
    private final Predicate<BadValue> isTolerated;
    private final Consumer<BadValue> reject;
    private final Map<String, Count> counts = new LinkedHashMap<>();

    /** Counts bad values like any other problem. */
    public Problems(String topic) {
        this(topic, bad -> true, bad -> {});
    }

    /** @param reject takes the bad values that are not tolerated, instead of the counts */
    public Problems(String topic, Predicate<BadValue> isTolerated, Consumer<BadValue> reject) {
        this.topic = topic;
        this.isTolerated = isTolerated;
        this.reject = reject;
    }

    boolean tolerates(BadValue bad) {
        return isTolerated.test(bad);
    }

    /** @param records how many records have it, of which this is the first */
    public void add(BadValue bad, long records) {
        if (tolerates(bad)) add(bad.fault() + bad.whenLenient(), records, bad.partition(), bad.offset());
        else if (records > 0) reject.accept(bad);
    }

    public String topic() {
        return topic;
    }

    /** @param what completes "3 records of orders have" */
    public void add(String what, int partition, long offset) {
        add(what, 1, partition, offset);
    }

    /** @param offset of the first of these records */
    public synchronized void add(String what, long records, int partition, long offset) {
        if (records == 0) return;
        Count count = counts.computeIfAbsent(what, added -> new Count());
        if (count.records == 0) count.first = " (first in partition " + partition + " at offset " + offset + ")";
        count.records += records;
    }

    public synchronized void add(String what, long records) {
        if (records > 0) counts.computeIfAbsent(what, added -> new Count()).records += records;
    }

    public synchronized void addAll(Problems other) {
        other.counts.forEach((what, count) -> {
            Count own = counts.putIfAbsent(what, count);
            if (own != null) own.records += count.records;
        });
    }

    public synchronized void clear() {
        counts.clear();
    }

    /** For a topic that was scanned twice, where a record must count once. */
    synchronized void keepLarger(Problems other) {
        other.counts.forEach((what, count) -> counts.merge(what, count, (a, b) -> a.records >= b.records ? a : b));
    }

    public synchronized long records() {
        return counts.values().stream().mapToLong(count -> count.records).sum();
    }

    public synchronized List<SqlNotice> notices() {
        List<SqlNotice> notices = new ArrayList<>();
        counts.forEach((what, count) -> notices.add(SqlNotice.newBuilder()
                .setRecords(count.records)
                .setMessage(count.records
                        + (count.records == 1 ? " record of \"" : " records of \"")
                        + topic
                        + (count.records == 1 ? "\" has " : "\" have ")
                        + what
                        + count.first)
                .build()));
        return notices;
    }
}

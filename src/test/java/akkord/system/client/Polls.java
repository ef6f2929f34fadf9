package akkord.system.client;

import akkord.client.ConsumerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The poll of any consumer. The waits here end with the test's own timeout. */
@FunctionalInterface
public interface Polls {

    Duration MOMENT = Duration.ofMillis(100);

    List<ConsumerRecord> poll(Duration timeout) throws InterruptedException;

    static List<ConsumerRecord> records(int atLeast, Polls consumer) throws InterruptedException {
        List<ConsumerRecord> records = new ArrayList<>();
        while (records.size() < atLeast) records.addAll(consumer.poll(MOMENT));
        return records;
    }

    static List<String> values(int atLeast, Polls consumer) throws InterruptedException {
        return records(atLeast, consumer).stream()
                .map(ConsumerRecord::valueText)
                .toList();
    }

    /** Up to the poll that gives {@code last}. */
    static List<String> valuesUntil(String last, Polls consumer) throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (!values.contains(last)) values.addAll(values(1, consumer));
        return values;
    }
}

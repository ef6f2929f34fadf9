package akkord.protocol.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each collection against the JDK's, under random changes and through its stored form. */
class OffsetCollectionsTest {

    /** Beyond the range of an int, and not at a page's start. */
    private static final long BASE = (1L << 40) - 5_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSetBehavesAsATreeSet(long seed) {
        Random random = new Random(seed);
        OffsetSet set = new OffsetSet();
        TreeSet<Long> model = new TreeSet<>();
        for (int step = 0; step < 500; step++) {
            long offset = BASE + random.nextInt(20_000);
            long end = offset + random.nextInt(random.nextInt(10) == 0 ? 9_000 : 50);
            switch (random.nextInt(5)) {
                case 0 -> assertThat(set.add(offset)).isEqualTo(model.add(offset));
                case 1 -> assertThat(set.remove(offset)).isEqualTo(model.remove(offset));
                case 2 -> {
                    set.add(new Span(offset, end - offset));
                    LongStream.range(offset, end).forEach(model::add);
                }
                case 3 -> {
                    set.removeAll(set.between(offset, end));
                    model.subSet(offset, end).clear();
                }
                default -> set = OffsetSet.fromBytes(set.toBytes());
            }
            assertThat(set.size()).isEqualTo(model.size());
            assertThat(set.next(end)).isEqualTo(model.ceiling(end) == null ? OffsetSet.NONE : model.ceiling(end));
        }
        List<Long> all = new ArrayList<>();
        set.forEach(all::add);
        assertThat(all).isEqualTo(List.copyOf(model));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void numbersBehaveAsAMap(long seed) {
        Random random = new Random(seed);
        OffsetNumbers numbers = new OffsetNumbers();
        Map<Long, Integer> model = new HashMap<>();
        for (int step = 0; step < 500; step++) {
            long offset = BASE + random.nextInt(100);
            model.put(offset, random.nextInt(1 << random.nextInt(31)));
            numbers.set(offset, model.get(offset));
        }
        OffsetNumbers stored = OffsetNumbers.fromBytes(numbers.toBytes());
        model.forEach((offset, number) -> assertThat(stored.get(offset)).isEqualTo(number));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aScheduleFiresEachOffsetOnceAndExactlyWhenItIsDue(long seed) {
        Random random = new Random(seed);
        Schedule schedule = new Schedule();
        Map<Long, Long> model = new HashMap<>();
        long offset = BASE;
        for (long now = 0; now < 3_000; now += random.nextInt(100)) {
            for (int added = 0; added < 100; added++) {
                long at = now + random.nextInt(random.nextBoolean() ? 3 : 2_000);
                schedule.add(at, new Span(offset, 1));
                model.put(offset++, at);
            }
            if (random.nextBoolean()) schedule.narrow(span -> span);
            else schedule = Schedule.fromBytes(schedule.toBytes());
            long present = now;
            schedule.fire(
                    now,
                    span -> Span.forEach(List.of(span), fired -> assertThat(model.remove(fired))
                            .isLessThanOrEqualTo(present)));
            assertThat(schedule.nextMillis())
                    .isGreaterThan(now)
                    .isEqualTo(model.values().stream().min(Long::compare).orElseThrow());
        }
    }
}

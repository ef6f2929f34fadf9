package akkord.sharding.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class UnconfirmedOffsetsTest {

    private static final int OFFSETS = 40;

    @Test
    void aRecordOfALaterEpochAtAPrintedOffsetIsNotTakenForThePrintedOne() {
        UnconfirmedOffsets ranges = new UnconfirmedOffsets();
        for (long offset = 0; offset < 10; offset++) {
            ranges.noteEpoch(1, offset, 3);
            ranges.add(1, offset);
        }
        ranges.noteEpoch(1, 4, 3);
        assertThat(ranges.contains(1, 4)).as("the same record again").isTrue();

        ranges.noteEpoch(1, 5, 4);
        assertThat(ranges.contains(1, 5)).isFalse();
        assertThat(ranges.end(1)).isEqualTo(5);
    }

    @Test
    void itKnowsEveryOffsetThatWasAddedAndNotConfirmed() {
        long seed = Long.getLong("seed", System.nanoTime());
        Random random = new Random(seed);
        UnconfirmedOffsets ranges = new UnconfirmedOffsets();
        TreeSet<Long> each = new TreeSet<>();
        for (int step = 0; step < 5_000; step++) {
            long offset = random.nextInt(OFFSETS);
            if (random.nextInt(4) > 0) {
                ranges.add(1, offset);
                each.add(offset);
            } else {
                long end = offset + random.nextInt(10);
                ranges.confirm(1, offset, end);
                each.subSet(offset, end).clear();
            }
            for (long any = 0; any < OFFSETS; any++)
                assertThat(ranges.contains(1, any))
                        .as("offset %s after step %s of -Dseed=%s", any, step, seed)
                        .isEqualTo(each.contains(any));
            assertThat(ranges.end(1)).isEqualTo(each.isEmpty() ? 0 : each.last() + 1);
        }
        assertThat(ranges.contains(2, each.isEmpty() ? 0 : each.first())).isFalse();
    }
}

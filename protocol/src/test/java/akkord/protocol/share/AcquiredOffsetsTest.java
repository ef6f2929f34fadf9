package akkord.protocol.share;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.share.ShareReply.AcquiredRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AcquiredOffsetsTest {

    private static final int OFFSETS = 7;

    /** Every set of acquired offsets, with every set of records and every end of the read. */
    @Test
    void eachAcquiredOffsetIsDeliveredSkippedOrGivenBackAndNoRecordIsSkipped() {
        for (int acquired = 1; acquired < 1 << OFFSETS; acquired++)
            for (int readEnd = 0; readEnd <= OFFSETS; readEnd++)
                for (int records = 0; records < 1 << readEnd; records++)
                    assertThat(actual(acquired, records, readEnd)).isEqualTo(expected(acquired, records, readEnd));
    }

    /** A letter for each offset: delivered, gap, unread, or gap ahead. */
    private static String actual(int acquired, int records, int readEnd) {
        List<AcquiredRange> ranges = new ArrayList<>();
        for (OffsetRange range : ranges(acquired))
            ranges.add(new AcquiredRange(range.first(), range.last(), (short) 1));
        AcquiredOffsets sorted = AcquiredOffsets.of(ranges, ranges(records), readEnd);
        String[] letters = new String[OFFSETS];
        Arrays.fill(letters, "");
        sorted.delivered()
                .forEach(range -> mark(letters, new OffsetRange(range.firstOffset(), range.lastOffset()), "d"));
        sorted.gaps().forEach(range -> mark(letters, range, "g"));
        sorted.unread().forEach(range -> mark(letters, range, "u"));
        OffsetRange ahead = sorted.gapAhead();
        if (ahead != null) mark(letters, ahead, "a");
        return String.join(",", letters);
    }

    private static String expected(int acquired, int records, int readEnd) {
        List<String> letters = new ArrayList<>();
        String before = "";
        for (int offset = 0; offset < OFFSETS; offset++) {
            String kind = offset >= readEnd ? "u" : has(records, offset) ? "d" : "g";
            boolean isAhead = acquired >> offset == 0 && kind.equals("g") && (before.equals("g") || before.equals("a"));
            before = has(acquired, offset) ? kind : isAhead ? "a" : "";
            letters.add(before);
        }
        return String.join(",", letters);
    }

    private static void mark(String[] letters, OffsetRange range, String letter) {
        for (long offset = range.first(); offset <= range.last(); offset++) letters[(int) offset] += letter;
    }

    private static List<OffsetRange> ranges(int set) {
        AcquiredOffsets.Found found = new AcquiredOffsets.Found();
        for (int offset = 0; offset < OFFSETS; offset++) if (has(set, offset)) found.add(offset, offset);
        return found.ranges();
    }

    private static boolean has(int set, int offset) {
        return (set >> offset & 1) == 1;
    }
}

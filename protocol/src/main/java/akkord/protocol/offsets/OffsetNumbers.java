package akkord.protocol.offsets;

import java.util.ArrayList;
import java.util.List;

/** A small non-negative number for each offset, 0 by default, as one {@link OffsetSet} for each binary digit. Not thread-safe. */
public final class OffsetNumbers {

    private final List<OffsetSet> digits = new ArrayList<>(0);

    public int get(long offset) {
        int number = 0;
        for (int digit = 0; digit < digits.size(); digit++)
            if (digits.get(digit).contains(offset)) number |= 1 << digit;
        return number;
    }

    public void set(long offset, int number) {
        while (number >>> digits.size() != 0) digits.add(new OffsetSet());
        for (int digit = 0; digit < digits.size(); digit++) {
            if ((number >>> digit & 1) == 1) digits.get(digit).add(offset);
            else digits.get(digit).remove(offset);
        }
    }

    /** The sum of the numbers of these offsets. */
    public long sum(OffsetSet offsets) {
        long sum = 0;
        for (int digit = 0; digit < digits.size(); digit++) {
            OffsetSet without = offsets.between(0, Long.MAX_VALUE);
            without.removeAll(digits.get(digit));
            sum += (offsets.size() - without.size()) << digit;
        }
        return sum;
    }

    public void clear(OffsetSet offsets) {
        for (OffsetSet digit : digits) digit.removeAll(offsets);
    }

    public List<byte[]> toBytes() {
        return digits.stream().map(OffsetSet::toBytes).toList();
    }

    public static OffsetNumbers fromBytes(List<byte[]> stored) {
        OffsetNumbers numbers = new OffsetNumbers();
        for (byte[] digit : stored) numbers.digits.add(OffsetSet.fromBytes(digit));
        return numbers;
    }
}

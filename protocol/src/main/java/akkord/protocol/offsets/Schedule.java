package akkord.protocol.offsets;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Timers for spans of offsets, ordered by time. They are packed in immutable chunks, at about eight bytes each, so that a million take
 * little heap and a snapshot copies nothing. Adjacent spans with the same time are one timer. Not thread-safe.
 */
public final class Schedule {

    public static final long NEVER = Long.MAX_VALUE;

    private static final int CHUNK_TIMERS_MAX = 64;

    private record Timer(long atMillis, Span span) {}

    /** Each holds at least one timer: its time and first offset as differences to the previous timer's, and its count. */
    private final List<byte[]> chunks = new ArrayList<>(0);

    private long size;

    /** The number of timers. */
    public long size() {
        return size;
    }

    /** The earliest time, or {@link #NEVER}. */
    public long nextMillis() {
        return chunks.isEmpty() ? NEVER : firstMillis(0);
    }

    public void add(long atMillis, Span span) {
        if (chunks.isEmpty()) {
            chunks.add(pack(List.of(new Timer(atMillis, span))));
            size++;
            return;
        }
        int index = chunkFor(atMillis);
        List<Timer> timers = unpack(chunks.get(index));
        int at = timers.size();
        while (at > 0 && timers.get(at - 1).atMillis > atMillis) at--;
        Timer before = at == 0 ? null : timers.get(at - 1);
        if (before != null && before.atMillis == atMillis && before.span.end() == span.first())
            timers.set(at - 1, new Timer(atMillis, new Span(before.span.first(), before.span.count() + span.count())));
        else {
            timers.add(at, new Timer(atMillis, span));
            size++;
        }
        int kept = timers.size() > CHUNK_TIMERS_MAX ? timers.size() / 2 : timers.size();
        chunks.set(index, pack(timers.subList(0, kept)));
        if (kept < timers.size()) chunks.add(index + 1, pack(timers.subList(kept, timers.size())));
    }

    /** Removes the timers up to {@code nowMillis}, inclusive. The action must not change this schedule. */
    public void fire(long nowMillis, Consumer<Span> action) {
        int emptied = 0;
        while (emptied < chunks.size() && firstMillis(emptied) <= nowMillis) {
            List<Timer> timers = unpack(chunks.get(emptied));
            int due = 0;
            for (; due < timers.size() && timers.get(due).atMillis <= nowMillis; due++)
                action.accept(timers.get(due).span);
            size -= due;
            if (due == timers.size()) emptied++;
            else chunks.set(emptied, pack(timers.subList(due, timers.size())));
        }
        chunks.subList(0, emptied).clear();
    }

    /** Replaces each timer's span, and removes the timers whose span is then empty. */
    public void narrow(UnaryOperator<Span> part) {
        List<byte[]> before = List.copyOf(chunks);
        chunks.clear();
        size = 0;
        List<Timer> kept = new ArrayList<>();
        for (byte[] chunk : before)
            for (Timer timer : unpack(chunk)) {
                Span span = part.apply(timer.span);
                if (span.count() > 0) kept.add(new Timer(timer.atMillis, span));
                if (kept.size() == CHUNK_TIMERS_MAX) appendChunk(kept);
            }
        if (!kept.isEmpty()) appendChunk(kept);
    }

    public void clear() {
        chunks.clear();
        size = 0;
    }

    public List<byte[]> toBytes() {
        return List.copyOf(chunks);
    }

    public static Schedule fromBytes(List<byte[]> stored) {
        Schedule schedule = new Schedule();
        schedule.chunks.addAll(stored);
        for (byte[] chunk : stored) schedule.size += unpack(chunk).size();
        return schedule;
    }

    private void appendChunk(List<Timer> timers) {
        chunks.add(pack(timers));
        size += timers.size();
        timers.clear();
    }

    /** The last chunk that does not begin after the time, or the first one. */
    private int chunkFor(long atMillis) {
        int low = 0;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (firstMillis(middle) <= atMillis) low = middle;
            else high = middle - 1;
        }
        return low;
    }

    private long firstMillis(int index) {
        return Varints.read(ByteBuffer.wrap(chunks.get(index)));
    }

    private static byte[] pack(List<Timer> timers) {
        ByteBuffer out = ByteBuffer.allocate(3 * Varints.BYTES_MAX * timers.size());
        long millis = 0;
        long first = 0;
        for (Timer timer : timers) {
            Varints.write(out, timer.atMillis - millis);
            Varints.write(out, timer.span.first() - first);
            Varints.write(out, timer.span.count());
            millis = timer.atMillis;
            first = timer.span.first();
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private static List<Timer> unpack(byte[] chunk) {
        List<Timer> timers = new ArrayList<>(CHUNK_TIMERS_MAX + 1);
        ByteBuffer in = ByteBuffer.wrap(chunk);
        long millis = 0;
        long first = 0;
        while (in.hasRemaining()) {
            millis += Varints.read(in);
            first += Varints.read(in);
            timers.add(new Timer(millis, new Span(first, Varints.read(in))));
        }
        return timers;
    }
}

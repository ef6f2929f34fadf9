package akkord.protocol.offsets;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Timers for spans of offsets, ordered by time. They are packed in immutable chunks, at about nine bytes each, so that a million take
 * little heap and a snapshot copies nothing. Adjacent spans with the same time are one timer. Not thread-safe.
 */
public final class Schedule {

    public static final long NEVER = Long.MAX_VALUE;

    private static final int CHUNK_BYTES_MAX = 256;
    private static final int TIMER_BYTES_MAX = 3 * Varints.BYTES_MAX;

    /** How many timers go into a chunk that is packed anew. */
    private static final int CHUNK_TIMERS = 24;

    private static final Timer ORIGIN = new Timer(0, new Span(0, 0));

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
        if (chunks.isEmpty()) chunks.add(new byte[0]);
        int index = chunkFor(atMillis);
        byte[] chunk = insert(chunks.get(index), new Timer(atMillis, span));
        chunks.set(index, chunk);
        if (chunk.length <= CHUNK_BYTES_MAX) return;
        List<Timer> timers = unpack(chunk);
        chunks.set(index, pack(timers.subList(0, timers.size() / 2)));
        chunks.add(index + 1, pack(timers.subList(timers.size() / 2, timers.size())));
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
                if (kept.size() == CHUNK_TIMERS) appendChunk(kept);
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

    /** Rewrites only the new timer's neighbours, and copies the other bytes. */
    private byte[] insert(byte[] chunk, Timer added) {
        ByteBuffer in = ByteBuffer.wrap(chunk);
        Timer beforePrevious = ORIGIN;
        Timer previous = ORIGIN;
        Timer next = null;
        int previousAt = 0;
        int nextAt = 0;
        while (next == null && in.hasRemaining()) {
            Timer timer = read(in, previous);
            if (timer.atMillis > added.atMillis) next = timer;
            else {
                beforePrevious = previous;
                previous = timer;
                previousAt = nextAt;
                nextAt = in.position();
            }
        }
        boolean joins = nextAt > 0 && previous.atMillis == added.atMillis && previous.span.end() == added.span.first();
        Timer written = joins
                ? new Timer(added.atMillis, new Span(previous.span.first(), previous.span.count() + added.span.count()))
                : added;
        if (!joins) size++;
        ByteBuffer out =
                ByteBuffer.allocate(chunk.length + 2 * TIMER_BYTES_MAX).put(chunk, 0, joins ? previousAt : nextAt);
        write(out, written, joins ? beforePrevious : previous);
        if (next != null) write(out, next, written);
        return Arrays.copyOf(out.put(in).array(), out.position());
    }

    private static byte[] pack(List<Timer> timers) {
        ByteBuffer out = ByteBuffer.allocate(TIMER_BYTES_MAX * timers.size());
        for (int index = 0; index < timers.size(); index++)
            write(out, timers.get(index), index == 0 ? ORIGIN : timers.get(index - 1));
        return Arrays.copyOf(out.array(), out.position());
    }

    private static List<Timer> unpack(byte[] chunk) {
        List<Timer> timers = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(chunk);
        while (in.hasRemaining()) timers.add(read(in, timers.isEmpty() ? ORIGIN : timers.get(timers.size() - 1)));
        return timers;
    }

    private static void write(ByteBuffer to, Timer timer, Timer previous) {
        Varints.write(to, timer.atMillis - previous.atMillis);
        Varints.write(to, timer.span.first() - previous.span.first());
        Varints.write(to, timer.span.count());
    }

    private static Timer read(ByteBuffer from, Timer previous) {
        long atMillis = previous.atMillis + Varints.read(from);
        long first = previous.span.first() + Varints.read(from);
        return new Timer(atMillis, new Span(first, Varints.read(from)));
    }
}

package akkord.system.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Damages valid inputs at random and gives them to a parser, which must return or throw its own exception, within a bound on allocation
 * and on a node's stack. {@code -Dakkord.mutation.seeds=N} sets the number of inputs, and {@code -Dakkord.mutation.seed=N} repeats one.
 */
final class Mutator {

    private static final Long ONLY = Long.getLong("akkord.mutation.seed");
    private static final long SEEDS = Long.getLong("akkord.mutation.seeds", 2_000);

    /** As in bin/jvm.options. */
    private static final int STACK_BYTES = 512 << 10;
    /** Garbage counts too, so the bound also catches most work that grows faster than the input. */
    private static final long ALLOCATED_BYTES_MAX = 32 << 20;

    private static final long ALLOCATED_PER_BYTE_MAX = 2_000;
    private static final int HANGS_AFTER_SECONDS = 60;
    private static final int REPEATS_MAX = 8_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Lengths and counts at the edges of their ranges: fixed, as varints and as text; and the characters that open or escape. */
    private static final List<byte[]> EDGES = Stream.of(
                    hex(
                            "00",
                            "01",
                            "7f",
                            "80",
                            "ff",
                            "7fff",
                            "ffff",
                            "00000000",
                            "7fffffff",
                            "80000000",
                            "ffffffff",
                            "10000000",
                            "00000010"),
                    hex(
                            "ffffff7f",
                            "8080808001",
                            "feffffff0f",
                            "ffffffff07",
                            "feffffffffffffffff01",
                            "7fffffffffffffff"),
                    text("-1", "2147483648", "999999999", "99999999999999999999", "e999999999", "e-999999999", "null"),
                    text("(", "[", "{", "'", "\"", "\\", "/*", "$", "%", "\n", "\uD83D\uDE00"))
            .flatMap(List::stream)
            .toList();

    @FunctionalInterface
    interface Parser<T> {
        void parse(T input) throws Exception;
    }

    private final List<byte[]> valid;
    private final Class<? extends Exception> refusal;
    private final Parser<byte[]> parser;
    private volatile long seed = ONLY == null ? 0 : ONLY;

    private Mutator(List<byte[]> valid, Class<? extends Exception> refusal, Parser<byte[]> parser) {
        this.valid = valid;
        this.refusal = refusal;
        this.parser = parser;
    }

    /** @param refusal the only exception that the parser may throw */
    static void check(List<byte[]> valid, Class<? extends Exception> refusal, Parser<byte[]> parser) throws Exception {
        for (byte[] input : valid) parser.parse(input.clone());
        new Mutator(valid, refusal, parser).watch();
    }

    static void checkText(List<String> valid, Class<? extends Exception> refusal, Parser<String> parser)
            throws Exception {
        check(text(valid.toArray(String[]::new)), refusal, input -> parser.parse(new String(input, UTF_8)));
    }

    static List<byte[]> hex(String... inputs) {
        return Stream.of(inputs)
                .map(digits -> HexFormat.of().parseHex(digits.replace(" ", "")))
                .toList();
    }

    static List<byte[]> text(String... inputs) {
        return Stream.of(inputs).map(input -> input.getBytes(UTF_8)).toList();
    }

    private void watch() throws InterruptedException {
        FutureTask<Long> refused = new FutureTask<>(this::parseAll);
        Thread thread = new Thread(null, refused, "mutator", STACK_BYTES);
        thread.setDaemon(true);
        thread.start();
        while (true) {
            long before = seed;
            try {
                long count = refused.get(HANGS_AFTER_SECONDS, TimeUnit.SECONDS);
                if (ONLY == null)
                    assertThat(count).as("some inputs are still valid").isLessThan(SEEDS);
                return;
            } catch (ExecutionException failed) {
                throw failure(failed.getCause());
            } catch (TimeoutException running) {
                running.setStackTrace(thread.getStackTrace());
                if (seed == before) throw failure(running);
            }
        }
    }

    private AssertionError failure(Throwable cause) {
        byte[] input = mutated(new SplittableRandom(seed));
        StringBuilder shown = new StringBuilder();
        for (byte each : Arrays.copyOf(input, Math.min(input.length, 600)))
            shown.append(each >= ' ' && each <= '~' ? Character.toString(each) : "<%02x>".formatted(each));
        return new AssertionError("-Dakkord.mutation.seed=" + seed + ", " + input.length + " bytes: " + shown, cause);
    }

    /** Returns how many inputs the parser has refused. */
    private long parseAll() throws Exception {
        long refused = 0;
        for (long next = seed, end = ONLY == null ? SEEDS : ONLY + 1; next < end; seed = ++next) {
            byte[] input = mutated(new SplittableRandom(seed));
            long before = THREADS.getCurrentThreadAllocatedBytes();
            try {
                parser.parse(input);
            } catch (Exception thrown) {
                if (!refusal.isInstance(thrown)) throw thrown;
                refused++;
            }
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (allocated > ALLOCATED_BYTES_MAX + ALLOCATED_PER_BYTE_MAX * input.length)
                throw new AssertionError("the parser allocated " + allocated + " bytes");
        }
        return refused;
    }

    private byte[] mutated(SplittableRandom random) {
        byte[] input = anyOf(valid, random);
        do input = changed(input, random);
        while (random.nextInt(3) == 0);
        return input;
    }

    private byte[] changed(byte[] input, SplittableRandom random) {
        if (input.length == 0) return anyOf(EDGES, random);
        int at = random.nextInt(input.length);
        byte[] edge = anyOf(EDGES, random);
        return switch (random.nextInt(10)) {
            case 0, 1 -> replace(input, at, 1, new byte[] {(byte) (input[at] ^ 1 << random.nextInt(8))});
            case 2 -> replace(input, at, 1, new byte[] {(byte) random.nextInt(256)});
            case 3, 4 -> replace(input, at, edge.length, edge);
            case 5 -> replace(input, at, random.nextInt(2), edge);
            case 6 -> replace(input, at, 1 + random.nextInt(12), new byte[0]);
            case 7 -> Arrays.copyOf(input, at);
            case 8 -> {
                byte[] other = anyOf(valid, random);
                yield replace(input, at, random.nextInt(8), piece(other, random.nextInt(other.length), random));
            }
            default -> {
                // many copies of a piece make deep nesting and long lists
                byte[][] copies = new byte[random.nextInt(8) == 0 ? REPEATS_MAX : 1 + random.nextInt(40)][];
                Arrays.fill(copies, piece(input, at, random));
                yield replace(input, at, 0, Bytes.concat(copies));
            }
        };
    }

    private static byte[] piece(byte[] input, int from, SplittableRandom random) {
        return Arrays.copyOfRange(
                input, from, Math.min(input.length, from + 1 + random.nextInt(random.nextBoolean() ? 3 : 16)));
    }

    private static byte[] replace(byte[] input, int at, int length, byte[] by) {
        return Bytes.concat(
                Arrays.copyOf(input, at),
                by,
                Arrays.copyOfRange(input, Math.min(input.length, at + length), input.length));
    }

    private static byte[] anyOf(List<byte[]> inputs, SplittableRandom random) {
        return inputs.get(random.nextInt(inputs.size()));
    }
}

package akkord.protocol.door.mqtt.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** Time and chance. Tasks wait in channels, each of which keeps its order; the seed decides which channel goes next. */
final class World {

    private static final int TRACE_LINES_MAX = 60;

    final class Channel {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final BooleanSupplier isRunning;

        private Channel(BooleanSupplier isRunning) {
            this.isRunning = isRunning;
        }

        void add(Runnable task) {
            if (tasks.isEmpty()) busy.add(this);
            tasks.add(task);
        }

        void clear() {
            tasks.clear();
            busy.remove(this);
        }

        void runAll() {
            while (!tasks.isEmpty()) runNext();
        }

        private void runNext() {
            Runnable task = tasks.remove();
            if (tasks.isEmpty()) busy.remove(this);
            task.run();
        }
    }

    private record Timer(long dueMillis, long order, Runnable task) {}

    final Random random;
    final Fault fault;
    private final List<Channel> busy = new ArrayList<>();
    private final Queue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::order));
    private final Queue<Object[]> trace = new ArrayDeque<>();
    private long timersSet;
    long nowMillis = 1_000_000;

    World(long seed, Fault fault) {
        this.random = new Random(new Random(seed).nextLong());
        this.fault = fault;
    }

    Channel channel(BooleanSupplier isRunning) {
        return new Channel(isRunning);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    void after(long delayMillis, Runnable task) {
        timers.add(new Timer(nowMillis + delayMillis, timersSet++, task));
    }

    void pass(long millis) {
        nowMillis += millis;
        while (!timers.isEmpty() && timers.element().dueMillis() <= nowMillis)
            timers.remove().task().run();
    }

    /** False if no task can run. */
    boolean step() {
        int first = busy.isEmpty() ? 0 : random.nextInt(busy.size());
        for (int index = 0; index < busy.size(); index++) {
            Channel channel = busy.get((first + index) % busy.size());
            if (!channel.isRunning.getAsBoolean()) continue;
            channel.runNext();
            return true;
        }
        return false;
    }

    void settle() {
        for (int steps = 0; step(); steps++) check(steps < 200_000, "the cluster never comes to rest");
    }

    void trace(Object... parts) {
        trace.add(parts);
        if (trace.size() > TRACE_LINES_MAX) trace.remove();
    }

    void check(boolean holds, Object... promise) {
        if (holds) return;
        StringBuilder text = new StringBuilder(line(promise)).append("\nThe last steps:");
        for (Object[] parts : trace) text.append('\n').append(line(parts));
        throw new AssertionError(text);
    }

    private static String line(Object[] parts) {
        StringBuilder line = new StringBuilder();
        for (Object part : parts)
            line.append(String.valueOf(part).replaceAll("<ByteString.*?contents=|properties=.*publisher=\\w*", ""))
                    .append(' ');
        return line.toString().replace('\n', ' ').replace('\0', '|');
    }
}

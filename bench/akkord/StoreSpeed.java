import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreSettings;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * {@code StoreSpeed}: reads all segments below {@code akkord.store.prefix} with a node's threads and ranges, prints the MiB/s of the
 * second pass, and deletes all objects below the prefix.
 */
public final class StoreSpeed {

    private static final int THREADS = 4;
    private static final int RANGE_BYTES = 4 << 20;
    private static final int SEGMENT_BYTES_MIN = 28 << 20;

    public static void main(String[] args) throws Exception {
        if (!ConfigFactory.load().getString("akkord.store.prefix").startsWith("bench-"))
            throw new IllegalArgumentException("akkord.store.prefix must begin with bench-");
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (ObjectStore store = StoreSettings.from(ConfigFactory.load()).open()) {
            List<Callable<Integer>> reads = new ArrayList<>();
            store.list("", key -> {
                for (int at = 0; key.endsWith(".log") && at < SEGMENT_BYTES_MIN; at += RANGE_BYTES) {
                    int position = at;
                    reads.add(() -> store.get(key, position, RANGE_BYTES).length);
                }
            });
            threads.invokeAll(reads);
            long begin = System.nanoTime();
            long bytes = 0;
            for (Future<Integer> read : threads.invokeAll(reads)) bytes += read.get();
            System.out.printf(Locale.ROOT, "%.1f%n", bytes / 1048576.0 / ((System.nanoTime() - begin) / 1e9));
            store.list("", store::delete);
        } finally {
            threads.shutdown();
        }
    }
}

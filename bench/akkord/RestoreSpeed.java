import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreSettings;
import akkord.persistence.tier.StoreRestore;
import akkord.persistence.tier.TierKey;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.domain.TopicId;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * {@code RestoreSpeed [REQUEST_MS SEGMENT_MS SEGMENT_MIB]}: takes the first topic below {@code akkord.store.prefix}, and prints the seconds of
 * the store's own copies of its segments, of a restore without verification, and of one with it. The arguments make a folder as slow as a
 * remote store: the time of each request, and that of copying or downloading a segment of that size.
 */
public final class RestoreSpeed {

    private static final ExecutorService THREADS =
            Executors.newFixedThreadPool(ConfigFactory.load().getInt("akkord.store.restore-threads"));

    public static void main(String[] args) throws Exception {
        if (!ConfigFactory.load().getString("akkord.store.prefix").startsWith("bench-"))
            throw new IllegalArgumentException("akkord.store.prefix must begin with bench-");
        ExecutorService partitions = Executors.newCachedThreadPool();
        try (ObjectStore plain = StoreSettings.from(ConfigFactory.load()).open()) {
            ObjectStore store = args.length == 0 ? plain : slowed(plain, args);
            StoreRestore restore = new StoreRestore(store, THREADS);
            StoredTopics.Topic topic = restore.list("").get(0);
            int segments = countSegments(plain, topic.folder());
            for (String way : List.of("copies", "unverified", "verified")) {
                long begin = System.nanoTime();
                List<Future<Object>> tasks = way.equals("copies")
                        ? THREADS.invokeAll(copies(store, topic))
                        : partitions.invokeAll(restores(restore, topic, way.equals("verified")));
                for (Future<Object> task : tasks) task.get();
                System.out.printf(Locale.ROOT, "%s %.1f%n", way, (System.nanoTime() - begin) / 1e9);
                int copied = countSegments(plain, "copy/");
                if (copied != segments) throw new IllegalStateException(way + ": " + copied + " of " + segments + " segments were copied");
                plain.list("copy/", plain::delete);
            }
        } finally {
            THREADS.shutdown();
            partitions.shutdown();
        }
    }

    private static int countSegments(ObjectStore store, String folder) throws Exception {
        List<String> keys = new ArrayList<>();
        store.list(folder, keys::add);
        return (int) keys.stream().filter(key -> key.endsWith(".log")).count();
    }

    private static List<Callable<Object>> copies(ObjectStore store, StoredTopics.Topic topic) throws Exception {
        List<Callable<Object>> copies = new ArrayList<>();
        store.list(topic.folder(), key -> copies.add(() -> {
            store.copy(key, "copy/" + key);
            return key;
        }));
        return copies;
    }

    private static List<Callable<Object>> restores(StoreRestore restore, StoredTopics.Topic topic, boolean verifies)
            throws Exception {
        StoredTopics.Cut cut = restore.survey(List.of(topic.folder())).cut();
        List<Callable<Object>> restores = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            StoredTopics.Order order = new StoredTopics.Order(topic.folder(), topic.name(), partition, cut, verifies);
            TierKey target = new TierKey("copy", TopicId.random(), 1, partition);
            restores.add(() -> restore.copy(order, target, segment -> {}));
        }
        return restores;
    }

    private static ObjectStore slowed(ObjectStore store, String[] times) {
        long requestMillis = Long.parseLong(times[0]);
        long segmentMillis = Long.parseLong(times[1]);
        long segmentBytes = Long.parseLong(times[2]) << 20;
        Class<?>[] types = {ObjectStore.class};
        return (ObjectStore) Proxy.newProxyInstance(types[0].getClassLoader(), types, (proxy, method, arguments) -> {
            try {
                Object result = method.invoke(store, arguments);
                long bytes = result instanceof byte[] read ? read.length : 0;
                if (method.getName().equals("copy") && arguments[0].toString().endsWith(".log")) bytes = segmentBytes;
                if (!method.getName().equals("nameOf")) Thread.sleep(requestMillis + segmentMillis * bytes / segmentBytes);
                return result;
            } catch (InvocationTargetException failed) {
                throw failed.getCause();
            }
        });
    }
}

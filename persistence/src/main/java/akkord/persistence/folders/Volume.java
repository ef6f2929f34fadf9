package akkord.persistence.folders;

import akkord.persistence.log.LogEnvironment;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** One of a node's log folders. A folder that has failed stays failed until the node restarts. */
final class Volume {

    /** Null for the node's own folder. */
    final @Nullable String id;

    final Path path;
    private final @Nullable LogEnvironment logs;
    private volatile @Nullable String failure;

    /** The space reserved for recently created logs. */
    private final Map<TopicPartition, Long> promised = new ConcurrentHashMap<>();

    private final AtomicLong promisedBytes = new AtomicLong();

    /** @param failure why there are no {@code logs} */
    Volume(@Nullable String id, Path path, @Nullable LogEnvironment logs, @Nullable String failure) {
        this.id = id;
        this.path = path;
        this.logs = logs;
        this.failure = logs == null && failure == null ? "it was not opened" : failure;
    }

    /** @throws FolderFailedException if the folder cannot be used */
    LogEnvironment logs() throws FolderFailedException {
        String why = failure;
        if (why != null || logs == null) throw new FolderFailedException(path, String.valueOf(why));
        return logs;
    }

    /** The folder's logs, even if it has failed; null if it was never opened. */
    @Nullable
    LogEnvironment logsIfOpened() {
        return logs;
    }

    /** Why the folder failed, or null if it is usable. */
    @Nullable
    String failure() {
        return failure;
    }

    void fail(String why) {
        failure = why;
    }

    Placement.Room room() {
        int there = logs == null ? 0 : logs.logs();
        try {
            return new Placement.Room(Files.getFileStore(path).getUsableSpace(), promisedBytes.get(), there);
        } catch (IOException unreadable) {
            // The periodic folder check reports the cause.
            return new Placement.Room(0, promisedBytes.get(), there);
        }
    }

    void promise(TopicPartition partition, long bytes) {
        forget(partition);
        promised.put(partition, bytes);
        promisedBytes.addAndGet(bytes);
    }

    /** Releases the reservations of logs that have reached their reserved size. */
    void forgetGrown(ToLongFunction<TopicPartition> size) {
        promised.forEach((partition, bytes) -> {
            if (size.applyAsLong(partition) >= bytes) forget(partition);
        });
    }

    void forget(TopicPartition partition) {
        Long bytes = promised.remove(partition);
        if (bytes != null) promisedBytes.addAndGet(-bytes);
    }
}

package akkord.protocol.services.sql.process;

import com.typesafe.config.Config;
import java.time.Duration;

/** The block {@code akkord.sql}; reference.conf explains each setting. */
public record SqlSettings(
        boolean enabled,

        int runningMax,
        int waitingMax,
        Duration waitMax,
        Duration timeMax,
        Duration cancelWithin,
        Duration idleMax,
        long memoryBytesMax,
        long spillBytesMax,
        int threads,
        int niceness,
        int statementBytesMax,
        int rowBytesMax,
        int columnsMax,
        long discoveryRecordsMax,
        long rememberedColumnsBytesMax,
        Live live) {

    public record Live(
            int subscriptionsMax, int namedMax, int processesMax, Duration lateness, Duration retryBackoffMax) {}

    public static SqlSettings from(Config root) {
        Config sql = root.getConfig("akkord.sql");
        int threads = sql.getInt("threads");
        return new SqlSettings(
                sql.getBoolean("enabled"),
                sql.getInt("running-max"),
                sql.getInt("waiting-max"),
                sql.getDuration("wait-max"),
                sql.getDuration("time-max"),
                sql.getDuration("cancel-within"),
                sql.getDuration("idle-max"),
                sql.getBytes("memory-max"),
                sql.getBytes("spill-size-max"),
                threads > 0 ? threads : Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
                sql.getInt("niceness"),
                Math.toIntExact(sql.getBytes("statement-size-max")),
                Math.toIntExact(sql.getBytes("row-size-max")),
                sql.getInt("columns-max"),
                sql.getLong("discovery-records-max"),
                sql.getBytes("remembered-columns-size-max"),
                new Live(
                        sql.getInt("live.subscriptions-max"),
                        sql.getInt("live.named-max"),
                        sql.getInt("live.processes-max"),
                        sql.getDuration("live.lateness"),
                        sql.getDuration("live.retry-backoff-max")));
    }

    /** The largest record that a live query reads. The engine holds it several times, in a heap of a quarter of its memory. */
    public long liveRecordBytesMax() {
        return memoryBytesMax / 48;
    }
}

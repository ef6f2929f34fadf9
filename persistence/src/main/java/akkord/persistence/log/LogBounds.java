package akkord.persistence.log;

import akkord.protocol.memory.StateBudget;
import com.typesafe.config.Config;

/**
 * The limits of a node's logs: the block {@code akkord.log}, explained in {@code reference.conf}.
 *
 * @param openFilesMax the most idle files that stay open
 * @param producersMax the most idempotent producers that one log remembers
 * @param state counts the producers of all logs
 */
public record LogBounds(int openFilesMax, int producersMax, StateBudget state) {

    public LogBounds(int openFilesMax, int producersMax) {
        this(openFilesMax, producersMax, StateBudget.unlimited());
    }

    /** @param config the whole configuration of the node */
    public static LogBounds from(Config config) {
        Config log = config.getConfig("akkord.log");
        return new LogBounds(log.getInt("open-files-max"), log.getInt("producers-max"));
    }
}

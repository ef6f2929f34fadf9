package akkord.actors.transaction;

import akkord.actors.transaction.core.TransactionLimits;
import akkord.actors.transaction.core.TransactionLimits.MarkerPace;
import akkord.protocol.config.BrokerSettings;
import com.typesafe.config.Config;
import java.time.Duration;

/** Bounds of transactional ids; defaults and meaning in {@code reference.conf} under {@code akkord.transaction}. */
public record TransactionSettings(
        Duration requestWait,
        int requestsWaitingMax,
        Duration trustedFor,
        MarkerPace markers,
        Duration passivateAfter,
        int commandsPerWriteMax,
        int waitingMax,
        int snapshotEvery,
        int directorySnapshotEvery,
        Duration stopTimeout) {

    /** Combines these settings with the node's Kafka-named settings. */
    public TransactionLimits limits(BrokerSettings broker) {
        return new TransactionLimits(
                broker.integer("transaction.max.timeout.ms"),
                broker.number("transactional.id.expiration.ms"),
                requestWait.toMillis(),
                requestsWaitingMax,
                trustedFor.toMillis(),
                markers);
    }

    /** @param config the block {@code akkord.transaction} */
    public static TransactionSettings from(Config config) {
        return new TransactionSettings(
                config.getDuration("request-wait"),
                config.getInt("requests-waiting-max"),
                config.getDuration("trusted-for"),
                new MarkerPace(
                        config.getDuration("markers.answer-timeout").toMillis(),
                        config.getDuration("markers.retry-min").toMillis(),
                        config.getDuration("markers.retry-max").toMillis(),
                        config.getDuration("markers.hangs-after").toMillis()),
                config.getDuration("passivate-after"),
                config.getInt("commands-per-write-max"),
                config.getInt("waiting-max"),
                config.getInt("snapshot-every"),
                config.getInt("directory-snapshot-every"),
                config.getDuration("stop-timeout"));
    }
}

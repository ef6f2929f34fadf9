package akkord.protocol.metadata;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.Optional;

/**
 * A capability that stores or sends what older nodes cannot read, with the {@link FeatureLevel} from which on it may be used. A
 * level that was released never gains a feature: a new one takes the next level. Delete a feature, with its checks, once no node serves
 * below its level.
 */
public enum Feature {
    WRITE_AHEAD_LOG(6, "the write-ahead log"),
    OWNERS(6, "the owners of subscriptions, the virtual hosts of streams, and the authors of policies"),
    HOST_DESCRIPTIONS(6, "the descriptions of virtual hosts"),
    POSITION_EPOCHS(6, "leader epochs in the checkpoints of live queries and in the event ids of HTTP streams"),
    LIVE_QUERY_ERRORS(6, "live queries that keep and retry the records that they cannot use");

    private final int level;
    private final String description;

    Feature(int level, String description) {
        this.level = level;
        this.description = description;
    }

    public int level() {
        return level;
    }

    public String description() {
        return description;
    }

    public boolean isAllowedAt(int clusterLevel) {
        return clusterLevel >= level;
    }

    /** An UNSUPPORTED_VERSION refusal that says how to upgrade; empty if the level allows this feature. */
    public Optional<Refusal> refusalAt(int clusterLevel) {
        if (isAllowedAt(clusterLevel)) return Optional.empty();
        return Optional.of(new Refusal(
                ErrorCode.UNSUPPORTED_VERSION,
                "the cluster is at feature level " + clusterLevel + " and needs level " + level + " for " + description
                        + ": start all nodes with this version of Akkord, then run `akkord cluster upgrade`"));
    }
}

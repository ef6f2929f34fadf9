package akkord.actors.balance;

import java.util.List;
import java.util.Locale;

/** A kind of load that the balancer spreads over the nodes. */
enum Resource {
    LEADERS,
    REPLICAS,
    BYTES,
    TRAFFIC;

    static final List<Resource> ALL = List.of(values());

    /**
     * The amount of this resource that one replica uses.
     *
     * @param position among the replicas: 0 is the leader, -1 is no replica
     */
    double of(PartitionLoad load, int position) {
        if (position < 0) return 0;
        return switch (this) {
            case LEADERS -> position == 0 ? 1 : 0;
            case REPLICAS -> 1;
            case BYTES -> (double) load.bytes();
            case TRAFFIC -> load.written() + (position == 0 ? load.read() : 0);
        };
    }

    /** True for measured resources; the others are exact counts. */
    boolean isMeasured() {
        return this == BYTES || this == TRAFFIC;
    }

    String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Formats an amount for people. */
    String text(double amount) {
        if (!isMeasured()) return Long.toString(Math.round(amount));
        boolean large = amount >= 1 << 30;
        return String.format(
                Locale.ROOT,
                "%.1f %s%s",
                amount / (large ? 1 << 30 : 1 << 20),
                large ? "GiB" : "MiB",
                this == TRAFFIC ? "/s" : "");
    }
}

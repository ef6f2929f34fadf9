package akkord.actors.balance;

import java.util.List;
import java.util.Locale;

/** What is spread over the nodes. */
enum Resource {
    LEADERS,
    REPLICAS,
    BYTES,
    TRAFFIC;

    static final List<Resource> ALL = List.of(values());

    /**
     * What one replica of a partition takes of it.
     *
     * @param position among the replicas: 0 leads, -1 is none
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

    /** Else it is counted, and exact. */
    boolean isMeasured() {
        return this == BYTES || this == TRAFFIC;
    }

    String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** An amount as people read it. */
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

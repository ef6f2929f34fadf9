package akkord.actors.balance;

import com.typesafe.config.Config;

/** The block {@code akkord.balance}; reference.conf says what each means. */
public record BalanceLimits(
        long stepMillis,
        long measureMillis,
        long trafficWindowMillis,
        long returnAfterMillis,
        long stalledAfterMillis,
        long negligibleBytes,
        long negligibleTraffic,
        double diskFillMax,
        int plannedMovesMax) {
    public static BalanceLimits from(Config block) {
        return new BalanceLimits(
                block.getDuration("step-interval").toMillis(),
                block.getDuration("measure-interval").toMillis(),
                block.getDuration("traffic-window").toMillis(),
                block.getDuration("return-after").toMillis(),
                block.getDuration("stalled-after").toMillis(),
                block.getBytes("negligible-bytes"),
                block.getBytes("negligible-traffic"),
                block.getInt("disk-percent-max") / 100.0,
                block.getInt("planned-moves-max"));
    }
}

package akkord.actors.balance;

/**
 * The rules that make balancing terminate without oscillating. Tests override one at a time to show that it is needed.
 */
class PlanRules {
    static final PlanRules STANDARD = new PlanRules();

    /** Larger than rounding errors. */
    private static final double GAIN_MIN = 1e-12;

    /** Each move lowers the imbalance, so no placement repeats. */
    boolean isWorthAMove(double gain) {
        return gain > GAIN_MIN;
    }

    /**
     * A move must still help if the source node has this fraction less load than measured, and the target this fraction
     * more.
     */
    double uncertainty(double tolerance) {
        return tolerance / 2;
    }
}

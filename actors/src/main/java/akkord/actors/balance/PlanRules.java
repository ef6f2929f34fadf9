package akkord.actors.balance;

/** The decisions on which it rests that a balance ends and does not swing. Tests replace one at a time to show what goes wrong without it. */
class PlanRules {
    static final PlanRules STANDARD = new PlanRules();

    /** Above the errors of rounding. */
    private static final double GAIN_MIN = 1e-12;

    /** Each move lowers the imbalance, so no placement comes twice. */
    boolean isWorthAMove(double gain) {
        return gain > GAIN_MIN;
    }

    /** A move must be good even if the node that gives has this fraction less than was measured, and the one that takes as much more. */
    double uncertainty(double tolerance) {
        return tolerance / 2;
    }
}

package akkord.actors.balance;

/**
 * How unevenly one resource is spread: the sum, over the nodes, of the squared distance from a band around the average.
 * Within the band nothing is to be gained.
 *
 * @param scale the distance that counts as 1: the average, or more if the average is negligible
 * @param uncertainty see {@link PlanRules#uncertainty}
 */
record Imbalance(Resource resource, double low, double high, double scale, double uncertainty) {
    /**
     * With few leaders or replicas, one more is a large fraction but does little harm. This minimum lets bytes and
     * traffic outweigh it.
     */
    private static final double COUNT_SCALE_MIN = 10;

    static Imbalance of(Resource resource, double average, Survey survey) {
        double tolerance = survey.settings().tolerance();
        if (!resource.isMeasured())
            return new Imbalance(
                    resource,
                    Math.min(Math.floor(average), average * (1 - tolerance)),
                    Math.max(Math.ceil(average), average * (1 + tolerance)),
                    Math.max(average, COUNT_SCALE_MIN),
                    0);
        long negligible = resource == Resource.BYTES
                ? survey.limits().negligibleBytes()
                : survey.limits().negligibleTraffic();
        double scale = Math.max(average, Math.max(1, negligible) / tolerance);
        double band = scale * tolerance / 2;
        return new Imbalance(
                resource, average - band, average + band, scale, survey.rules().uncertainty(tolerance));
    }

    /** The least decrease of the imbalance when a node's {@code amount} changes by {@code change}. */
    double gain(double amount, double change) {
        if (change == 0) return 0;
        double atWorst = amount + Math.signum(change) * uncertainty * Math.max(amount, scale);
        return cost(atWorst) - cost(atWorst + change);
    }

    boolean tolerates(double amount) {
        double doubt = uncertainty * Math.max(amount, scale);
        return amount - doubt <= high && amount + doubt >= low;
    }

    private double cost(double amount) {
        double distance = Math.max(0, Math.max(amount - high, low - amount)) / scale;
        return distance * distance;
    }
}

package akkord.protocol.schemas;

import java.util.List;
import java.util.Random;

/** The random choices of a generator of schemas. Two with one seed and some noise generate similar schemas. */
final class Choices {

    private final long seed;
    private final Random noise;
    private final double changeRate;
    private int asked;

    Choices(long seed, Random noise, double changeRate) {
        this.seed = seed;
        this.noise = noise;
        this.changeRate = changeRate;
    }

    /** The choices for one part of the schema, which a change in another part does not shift. */
    Choices of(String part) {
        return new Choices(new Random(seed * 31 + part.hashCode()).nextLong(), noise, changeRate);
    }

    int below(int bound) {
        int usual = new Random(new Random(seed + 1_000_003L * asked++).nextLong()).nextInt(bound);
        return noise.nextDouble() < changeRate ? noise.nextInt(bound) : usual;
    }

    boolean oneIn(int count) {
        return below(count) == 0;
    }

    String among(String... options) {
        return List.of(options).get(below(options.length));
    }
}

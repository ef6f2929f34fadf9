package akkord.protocol.schemas.limits;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;

/** Counts the work of one check or comparison, so that no schema or payload can keep a thread busy. Used by one thread. */
public final class Steps {

    /** Ordinary schemas need less than two. */
    private static final int STEPS_PER_BYTE = 16;

    /** The limit is reached. Not an {@link InvalidPayloadException}, so that no search for a union's branch swallows it. */
    public static final class Exhausted extends RuntimeException {
        private Exhausted(String message) {
            super(message, null, false, false);
        }
    }

    private final int stepsMax;
    private long left;

    /** @param payloadBytes 0 for a comparison of schemas */
    public Steps(SchemaLimits limits, int payloadBytes) {
        this.stepsMax = limits.stepsMax();
        this.left = stepsMax + (long) STEPS_PER_BYTE * payloadBytes;
    }

    public void take() {
        take(1);
    }

    public void take(int steps) {
        left -= steps;
        if (left < 0) throw new Exhausted("takes too many steps; " + SchemaLimits.limit("max-steps", stepsMax));
    }
}

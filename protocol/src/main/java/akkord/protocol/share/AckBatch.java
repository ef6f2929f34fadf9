package akkord.protocol.share;

import java.util.Objects;

/**
 * A member's acknowledgement of the offsets from {@code first} to {@code last}, both included. {@link AckRules} checks it.
 *
 * @param types ids of {@link AckType}s, as they travel between nodes: one for all offsets, or one for each
 */
public record AckBatch(long first, long last, byte[] types) {

    public static AckBatch of(long first, long last, AckType type) {
        return new AckBatch(first, last, new byte[] {type.id()});
    }

    /** @param offset one of a batch that has passed the rules */
    public AckType typeOf(long offset) {
        byte id = types.length == 1 ? types[0] : types[(int) (offset - first)];
        return Objects.requireNonNull(AckType.of(id), "the rules refuse unknown types");
    }
}

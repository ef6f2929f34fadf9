package akkord.protocol.share;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The form of one partition's acknowledgements in a request. The doors and the keeper apply the same checks. */
public enum AckRules {
    WITH_RENEWALS,
    /** For a request that has not announced renewals, or whose version has none. */
    WITHOUT_RENEWALS;

    /** INVALID_REQUEST unless the batches ascend without overlap, and each has one valid type or one for each offset. */
    public @Nullable Refusal check(List<AckBatch> batches) {
        long before = -1;
        for (AckBatch batch : batches) {
            if (batch.first() <= before || batch.last() < batch.first())
                return invalid("the offsets " + batch.first() + " to " + batch.last()
                        + " are in no order: expected ranges that follow each other");
            long count = batch.last() - batch.first() + 1;
            if (batch.types().length != 1 && batch.types().length != count)
                return invalid(batch.types().length + " types for " + count + " offsets: expected one for all or each");
            for (byte id : batch.types()) {
                AckType type = AckType.of(id);
                if (type == null) return invalid("there is no acknowledgement of type " + id);
                if (type == AckType.RENEW && this == WITHOUT_RENEWALS)
                    return invalid("the request renews a lock, but is not marked as a renewal");
            }
            before = batch.last();
        }
        return null;
    }

    private static Refusal invalid(String why) {
        return new Refusal(ErrorCode.INVALID_REQUEST, why);
    }
}

package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.PartitionRecords;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Why a follower must begin another stream: a partition that cannot be read is no part of the present one any more.
 *
 * @param message empty: nothing has gone wrong
 */
record RestartReason(Status.Code code, String message) {

    static final RestartReason ENDED = new RestartReason(Status.Code.OK, "");

    /** Null when beginning anew cannot help. @param isKnown whether a position in the partition was ever good */
    static @Nullable RestartReason of(PartitionRecords refused, boolean isKnown) {
        Status.Code code = Status.fromCodeValue(refused.getError().getCode()).getCode();
        return canBeMended(code, isKnown)
                ? new RestartReason(code, refused.getError().getMessage())
                : null;
    }

    /** No leader for now; a topic that was made anew; records that were deleted before they were read. */
    static boolean canBeMended(Status.Code code, boolean isKnown) {
        return code == Status.Code.UNAVAILABLE
                || code == Status.Code.NOT_FOUND
                || (code == Status.Code.OUT_OF_RANGE && isKnown);
    }
}

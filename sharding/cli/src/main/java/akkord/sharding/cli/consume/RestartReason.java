package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.PartitionRecords;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Why {@code --follow} must open a new stream: an unreadable partition drops out of the current one.
 *
 * @param message empty if there was no error
 */
record RestartReason(Status.Code code, String message) {

    static final RestartReason ENDED = new RestartReason(Status.Code.OK, "");

    /**
     * Returns null if a new stream cannot help.
     *
     * @param isKnown whether the reader ever had a valid position in the partition
     */
    static @Nullable RestartReason of(PartitionRecords refused, boolean isKnown) {
        Status.Code code = Status.fromCodeValue(refused.getError().getCode()).getCode();
        return isRecoverable(code, isKnown)
                ? new RestartReason(code, refused.getError().getMessage())
                : null;
    }

    /** True for a missing leader, a recreated topic, and records that were deleted before they were read. */
    static boolean isRecoverable(Status.Code code, boolean isKnown) {
        return code == Status.Code.UNAVAILABLE
                || code == Status.Code.NOT_FOUND
                || (code == Status.Code.OUT_OF_RANGE && isKnown);
    }
}

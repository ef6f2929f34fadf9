package akkord.client;

import akkord.protocol.grpc.v1.Earliest;
import akkord.protocol.grpc.v1.Latest;
import akkord.protocol.grpc.v1.Start;
import java.time.Instant;

/** Where reading begins in a partition. */
public final class From {

    private final Start start;

    private From(Start.Builder start) {
        this.start = start.build();
    }

    /** The oldest retained record. */
    public static From earliest() {
        return new From(Start.newBuilder().setEarliest(Earliest.getDefaultInstance()));
    }

    /** The next record that is written. */
    public static From latest() {
        return new From(Start.newBuilder().setLatest(Latest.getDefaultInstance()));
    }

    public static From offset(long offset) {
        return new From(Start.newBuilder().setOffset(offset));
    }

    /** The first record with this timestamp or a later one; the end if there is none. */
    public static From time(Instant time) {
        return new From(Start.newBuilder().setTimestampMs(time.toEpochMilli()));
    }

    Start start() {
        return start;
    }
}

package akkord.actors.group.core.streams;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;

/** Kafka's errors of streams groups, each with a message. */
final class StreamsRefusals {

    private StreamsRefusals() {}

    static Refusal full(int membersMax) {
        return new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "the group has the " + membersMax + " members that group.streams.max.size allows");
    }

    static Refusal flawed(String why) {
        return new Refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, "the application's topology cannot work: " + why);
    }

    static Refusal olderTopology(int asked, int now) {
        return new Refusal(
                ErrorCode.STREAMS_TOPOLOGY_FENCED,
                "the group's members run a newer topology, of epoch " + now + ", not " + asked);
    }

    static Refusal otherTopology() {
        return new Refusal(
                ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH,
                "the group's members run another topology: stop all of them, and start them with the new one");
    }

    /** This error makes the client send a full heartbeat. */
    static Refusal resendReport() {
        return new Refusal(
                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                "the group's coordinator has just moved: send a full heartbeat with the member's tasks");
    }
}

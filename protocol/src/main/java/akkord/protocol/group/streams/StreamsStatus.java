package akkord.protocol.group.streams;

/**
 * A status of the group, reported to its members.
 *
 * @param detail a human-readable message
 */
public record StreamsStatus(Kind kind, String detail) {

    /** In the order of their numbers in Kafka's protocol. */
    public enum Kind {
        /** The group has a newer topology than the member. */
        STALE_TOPOLOGY,
        /** Some source topics do not exist. */
        MISSING_SOURCE_TOPICS,
        /** Topics do not have the partitions that the topology needs. */
        INCORRECTLY_PARTITIONED_TOPICS,
        /** Some internal topics have yet to be created. */
        MISSING_INTERNAL_TOPICS,
        /** A member has requested the shutdown of the whole application. */
        SHUTDOWN_APPLICATION,
        /** The assignment is delayed, since more members may join. */
        ASSIGNMENT_DELAYED,
        /** The member lacks the client tags by which standby tasks are spread. */
        MISSING_CLIENT_TAGS
    }

    public byte code() {
        return (byte) kind.ordinal();
    }
}

package akkord.protocol.door.kafka.replica;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.FetchPosition;
import akkord.protocol.partition.PartitionCommand;

/** The fetch state of one follower replica. Event loop only. */
final class FollowedPartition {

    /** The follower's stage in the fetch cycle. */
    enum Stage {
        /** To be listed in the next fetch. */
        TO_ASK,
        /** The leader has the position, and responds when there is new data. */
        ASKED,
        /** The replica was given records or told to truncate, and has not yet reported its next position. */
        GIVEN,
        /** The leader returned an error; the fetch is retried after a backoff. */
        PAUSED
    }

    /** The partition's identity in requests. */
    record Key(TopicId topic, int partition) {}

    private final TopicPartition partition;
    private final Key key;
    private final ActorRef<PartitionCommand> replica;
    private FetchPosition position;
    private Stage stage = Stage.TO_ASK;
    private long askedIn;
    private int failures;
    private long notBeforeNanos;
    private long leadersHighWatermark = Long.MAX_VALUE;
    private int portion;
    private int prepaid;

    FollowedPartition(
            TopicPartition partition, TopicId topic, FetchPosition position, ActorRef<PartitionCommand> replica) {
        this.partition = partition;
        this.key = new Key(topic, partition.partition());
        this.position = position;
        this.replica = replica;
    }

    TopicPartition partition() {
        return partition;
    }

    Key key() {
        return key;
    }

    ActorRef<PartitionCommand> replica() {
        return replica;
    }

    FetchPosition position() {
        return position;
    }

    Stage stage() {
        return stage;
    }

    /** Notes the request that carried the position. Responses to earlier requests are stale. */
    void askedIn(long request) {
        stage = Stage.ASKED;
        askedIn = request;
    }

    long askedIn() {
        return askedIn;
    }

    void become(Stage next) {
        stage = next;
    }

    /** Sets the position, which may have another leader or epoch. */
    void moveTo(FetchPosition next) {
        boolean sameEpoch = next.leader() == position.leader() && next.leaderEpoch() == position.leaderEpoch();
        if (!sameEpoch || next.fetchOffset() != position.fetchOffset()) failures = 0;
        position = next;
    }

    /** Counts a failure and returns the number of consecutive ones. */
    int failed() {
        return ++failures;
    }

    int failures() {
        return failures;
    }

    void pauseFor(long nanos) {
        notBeforeNanos = System.nanoTime() + nanos;
    }

    long notBeforeNanos() {
        return notBeforeNanos;
    }

    void succeeded() {
        failures = 0;
    }

    void setLeadersHighWatermark(long offset) {
        leadersHighWatermark = offset;
    }

    /** Whether the follower lacks committed records, or does not know the leader's high watermark yet. */
    boolean isBehind() {
        return position.fetchOffset() < leadersHighWatermark;
    }

    /** The bytes that the throttle lets it ask for; 0: it is not throttled. */
    int portion() {
        return portion;
    }

    void setPortion(int bytes) {
        portion = bytes;
        prepaid = bytes;
    }

    /** Returns and clears the bytes that the throttle charged in advance. */
    int takePrepaid() {
        int bytes = prepaid;
        prepaid = 0;
        return bytes;
    }
}

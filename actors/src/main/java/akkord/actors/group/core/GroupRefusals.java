package akkord.actors.group.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.List;

/** Kafka's group errors, each with a message. */
final class GroupRefusals {

    private GroupRefusals() {}

    static Refusal staleGeneration(int asked, int now) {
        return new Refusal(
                ErrorCode.ILLEGAL_GENERATION, "the group is in generation " + now + ", not " + asked + ": join again");
    }

    static Refusal rebalancing() {
        return new Refusal(ErrorCode.REBALANCE_IN_PROGRESS, "the group rebalances: join again");
    }

    static Refusal otherProtocol() {
        return new Refusal(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "the members of a group must have one protocol type and an assignment protocol in common");
    }

    static Refusal ofConsumers() {
        return new Refusal(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "the group's members use the consumer protocol, and group.consumer.migration.policy lets no other one"
                        + " join them: set group.protocol=consumer");
    }

    static Refusal ofClassicMembers() {
        return new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group's members use the classic protocol, and group.consumer.migration.policy lets no other one"
                        + " join them: set group.protocol=classic");
    }

    static Refusal cannotUpgrade(String why) {
        return new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group's members use the classic protocol, and no other one can join them: " + why);
    }

    static Refusal notClassic(String memberId) {
        return new Refusal(
                ErrorCode.UNKNOWN_MEMBER_ID, "the member " + memberId + " does not use the classic protocol");
    }

    static Refusal classic(String memberId) {
        return new Refusal(ErrorCode.UNKNOWN_MEMBER_ID, "the member " + memberId + " uses the classic protocol");
    }

    /** The last classic member has left, but the rebalance that empties the group has not finished. */
    static Refusal notYetEmpty() {
        return new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the group is about to be empty: ask again");
    }

    static Refusal notOfConsumers() {
        return new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, "the group is not a consumer group of the consumer protocol");
    }

    static Refusal notOfShares() {
        return new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND, "the group is not a share group: delete it, or take another id");
    }

    static Refusal notOfStreams() {
        return new Refusal(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group is not a streams group: stop its members, or take another application.id");
    }

    static Refusal ofStreams() {
        return new Refusal(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "the group's members use group.protocol=streams: stop them first, or set it here, too");
    }

    static Refusal ofSharers() {
        return new Refusal(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "the group is a share group: delete it, or take another id");
    }

    static Refusal oldCommit() {
        return new Refusal(
                ErrorCode.UNSUPPORTED_VERSION, "members of the consumer protocol commit by OffsetCommit 9 or later");
    }

    static Refusal unknownAssignor(String asked, List<String> known) {
        return new Refusal(
                ErrorCode.UNSUPPORTED_ASSIGNOR,
                "there is no assignor " + LogText.of(asked) + " here, but " + String.join(", ", known));
    }

    static Refusal wrongRegex(String why) {
        return new Refusal(
                ErrorCode.INVALID_REGULAR_EXPRESSION, "the subscription is not an expression of RE2: " + why);
    }

    static Refusal sessionTimeout(int asked, GroupLimits limits) {
        return new Refusal(
                ErrorCode.INVALID_SESSION_TIMEOUT,
                "a session timeout of " + asked + " ms is not between group.min.session.timeout.ms ("
                        + limits.sessionTimeoutMillisMin() + ") and group.max.session.timeout.ms ("
                        + limits.sessionTimeoutMillisMax() + ")");
    }

    static Refusal full(int membersMax) {
        return new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "the group has the " + membersMax + " members that group.max.size allows");
    }

    static Refusal fullOfConsumers(int membersMax) {
        return new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "the group has the " + membersMax + " members that group.consumer.max.size allows");
    }

    static Refusal fullOfSharers(int membersMax) {
        return new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "the group has the " + membersMax + " members that group.share.max.size allows");
    }

    static Refusal crowded(int expectedMax) {
        return new Refusal(
                ErrorCode.GROUP_MAX_SIZE_REACHED,
                "so many as " + expectedMax + " new members have been given ids and have not come back with them");
    }

    static Refusal askAgain() {
        return new Refusal(ErrorCode.MEMBER_ID_REQUIRED, "join again under the member id in this answer");
    }

    static Refusal mayBeLate() {
        return new Refusal(
                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                "the member has already joined and owns partitions: repeat the request to rejoin");
    }

    static Refusal noSuchGroup() {
        return new Refusal(ErrorCode.GROUP_ID_NOT_FOUND, "there is no such group");
    }

    static Refusal notEmpty() {
        return new Refusal(ErrorCode.NON_EMPTY_GROUP, "the group has members: stop them first");
    }

    static Refusal subscribed(String topic) {
        return new Refusal(
                ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
                "members of the group are subscribed to the topic " + topic
                        + ", or to what only their own assignor knows");
    }

    static Refusal endedTransaction() {
        return new Refusal(
                ErrorCode.TRANSACTION_ABORTABLE,
                "the transaction ended while these offsets were on their way: abort, and begin another one");
    }

    static Refusal otherTransaction() {
        return new Refusal(
                ErrorCode.CONCURRENT_TRANSACTIONS,
                "a transaction of the producer ended while these offsets were on their way: send them again if they are of"
                        + " the next one");
    }

    static Refusal longNote(int length, int lengthMax) {
        return new Refusal(
                ErrorCode.OFFSET_METADATA_TOO_LARGE,
                "the note of " + length + " characters is longer than the " + lengthMax
                        + " that offset.metadata.max.bytes allows");
    }

    static Refusal overtaken() {
        return new Refusal(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "a later request of the same sender has set this offset already: this one arrived too late");
    }
}

package akkord.actors.group.core;

import akkord.actors.group.core.GroupEvent.StoredMember;
import akkord.actors.group.core.consumer.HeartbeatGaps;
import akkord.actors.group.core.consumer.Session;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupReply.DescribedMember;
import akkord.protocol.group.GroupReply.JoinedMember;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.MemberProtocol;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member of a classic group: its join parameters, assignment, pending request and session. */
final class Member {

    static final byte[] NOTHING = {};

    private final String id;
    private final @Nullable String instanceId;
    private final String clientId;
    private final String clientHost;
    private int sessionTimeoutMillis;
    private int rebalanceTimeoutMillis;
    private List<MemberProtocol> protocols;
    private byte[] assignment;

    /** The pending JoinGroup request, or null. */
    private @Nullable Consumer<GroupReply.Joined> joining;

    /** The pending SyncGroup request, or null. */
    private @Nullable Consumer<GroupReply.Synced> syncing;

    private boolean isNew;
    private final Session session = new Session();
    private final HeartbeatGaps gaps = new HeartbeatGaps();

    private Member(
            String id,
            @Nullable String instanceId,
            String clientId,
            String clientHost,
            int sessionTimeoutMillis,
            int rebalanceTimeoutMillis,
            List<MemberProtocol> protocols,
            byte[] assignment) {
        this.id = id;
        this.instanceId = instanceId;
        this.clientId = clientId;
        this.clientHost = clientHost;
        this.sessionTimeoutMillis = sessionTimeoutMillis;
        this.rebalanceTimeoutMillis = rebalanceTimeoutMillis;
        this.protocols = List.copyOf(protocols);
        this.assignment = assignment;
    }

    static Member of(String id, GroupRequest.Join join) {
        return new Member(
                id,
                join.instanceId(),
                join.clientId(),
                join.clientHost(),
                join.sessionTimeoutMillis(),
                join.rebalanceTimeoutMillis(),
                join.protocols(),
                NOTHING);
    }

    static Member of(StoredMember stored) {
        return new Member(
                stored.id(),
                stored.instanceId(),
                stored.clientId(),
                stored.clientHost(),
                stored.sessionTimeoutMillis(),
                stored.rebalanceTimeoutMillis(),
                stored.protocols(),
                stored.assignment() == null ? NOTHING : stored.assignment());
    }

    StoredMember stored() {
        return new StoredMember(
                id,
                instanceId,
                clientId,
                clientHost,
                sessionTimeoutMillis,
                rebalanceTimeoutMillis,
                protocols,
                assignment);
    }

    String id() {
        return id;
    }

    @Nullable
    String instanceId() {
        return instanceId;
    }

    boolean isStatic() {
        return instanceId != null;
    }

    String clientId() {
        return clientId;
    }

    String clientHost() {
        return clientHost;
    }

    int sessionTimeoutMillis() {
        return sessionTimeoutMillis;
    }

    int rebalanceTimeoutMillis() {
        return rebalanceTimeoutMillis;
    }

    List<MemberProtocol> protocols() {
        return protocols;
    }

    byte[] assignment() {
        return assignment;
    }

    void assign(byte[] bytes) {
        assignment = bytes;
    }

    /** Waits for the member's first generation, at most {@code forMillis}. */
    void joinFirst(Consumer<GroupReply.Joined> to, long nowMillis, long forMillis) {
        isNew = true;
        joining = to;
        session.heard(nowMillis, forMillis);
    }

    /** Waits for the next generation, with the timeouts and protocols of the new request. */
    void joinAgain(GroupRequest.Join join, Consumer<GroupReply.Joined> to, long nowMillis) {
        sessionTimeoutMillis = join.sessionTimeoutMillis();
        rebalanceTimeoutMillis = join.rebalanceTimeoutMillis();
        protocols = List.copyOf(join.protocols());
        joining = to;
        heard(nowMillis);
    }

    /** Applies the persisted values. This matters only during replay: a running coordinator has them already. */
    void becomeAs(StoredMember stored) {
        sessionTimeoutMillis = stored.sessionTimeoutMillis();
        rebalanceTimeoutMillis = stored.rebalanceTimeoutMillis();
        protocols = List.copyOf(stored.protocols());
        assignment = stored.assignment() == null ? NOTHING : stored.assignment();
    }

    /** Takes over the assignment of {@code former}, the previous process of the same static member. */
    void takePlaceOf(Member former, long nowMillis) {
        assignment = former.assignment;
        isNew = former.isNew;
        heard(nowMillis);
    }

    void awaitGeneration(Consumer<GroupReply.Joined> to) {
        joining = to;
    }

    /** Answers the pending JoinGroup. Requires {@link #isJoining}. */
    void tellGeneration(GroupReply.Joined generation, Outbox out, long nowMillis) {
        out.answer(Objects.requireNonNull(joining, "it waits for a generation"), generation);
        joining = null;
        isNew = false;
        heard(nowMillis);
    }

    /** Holds a SyncGroup request. An older pending one gets a retriable error. */
    void awaitAssignment(Consumer<GroupReply.Synced> to, Outbox out) {
        if (syncing != null) out.answer(syncing, GroupReply.Synced.refused(GroupRefusals.rebalancing()));
        syncing = to;
    }

    /** Answers the pending SyncGroup. Requires {@link #isSyncing}. */
    void tellAssignment(GroupReply.Synced assigned, Outbox out, long nowMillis) {
        out.answer(Objects.requireNonNull(syncing, "it waits for its assignment"), assigned);
        syncing = null;
        heard(nowMillis);
    }

    /** Whether it waits for the next generation. */
    boolean isJoining() {
        return joining != null;
    }

    /** Whether it waits for its assignment. */
    boolean isSyncing() {
        return syncing != null;
    }

    /** Has never been in a generation. */
    boolean isNew() {
        return isNew;
    }

    /** Restarts the session timeout. */
    void heard(long nowMillis) {
        session.heard(nowMillis, sessionTimeoutMillis);
    }

    /** Records a heartbeat in a stable generation. */
    void beat(int generation, long nowMillis) {
        gaps.beat(generation, nowMillis);
    }

    /** The longest observed heartbeat interval; empty until there are enough samples. */
    OptionalLong heartbeatMillis() {
        return gaps.longestMillis();
    }

    /** Records when the member left. */
    void left(long nowMillis) {
        session.left(nowMillis);
    }

    /** See {@link Session#connectionClosed}. */
    void connectionClosed(long nowMillis, long graceMillis) {
        session.connectionClosed(nowMillis, graceMillis);
    }

    long heardMillis() {
        return session.heardMillis();
    }

    long sessionEndsMillis() {
        return session.endsMillis();
    }

    boolean isSessionOver(long nowMillis) {
        return session.isOver(nowMillis);
    }

    /** Why the session expired, for the log. */
    String silence(long nowMillis) {
        return session.silence(nowMillis);
    }

    /** Refuses the member's pending requests. */
    void refuse(Refusal why, Outbox out) {
        if (joining != null) out.answer(joining, GroupReply.Joined.refused(id, why));
        if (syncing != null) out.answer(syncing, GroupReply.Synced.refused(why));
        joining = null;
        syncing = null;
    }

    /** Whether the protocols and their metadata are the same as in the last join. */
    boolean asksForTheSame(List<MemberProtocol> others) {
        if (protocols.size() != others.size()) return false;
        for (int i = 0; i < protocols.size(); i++) {
            MemberProtocol mine = protocols.get(i);
            MemberProtocol other = others.get(i);
            if (!mine.name().equals(other.name()) || !Arrays.equals(mine.metadata(), other.metadata())) return false;
        }
        return true;
    }

    boolean knows(String protocol) {
        return protocols.stream().anyMatch(known -> known.name().equals(protocol));
    }

    byte[] metadata(@Nullable String protocol) {
        return protocols.stream()
                .filter(known -> known.name().equals(protocol))
                .findFirst()
                .map(MemberProtocol::metadata)
                .orElse(NOTHING);
    }

    /**
     * Whether the subscribed topics can be parsed from the agreed protocol's metadata, or from any protocol's if the
     * member lacks that one.
     */
    boolean saysTopics(@Nullable String agreed) {
        boolean isAgreed = agreed != null && knows(agreed);
        return protocols.stream()
                .filter(known -> !isAgreed || known.name().equals(agreed))
                .anyMatch(known -> ConsumerBytes.saysTopics(known.metadata()));
    }

    JoinedMember joined(@Nullable String protocol) {
        return new JoinedMember(id, instanceId, metadata(protocol));
    }

    DescribedMember described(@Nullable String protocol, boolean stable) {
        return new DescribedMember(
                id,
                instanceId,
                clientId,
                clientHost,
                stable ? metadata(protocol) : NOTHING,
                stable ? assignment : NOTHING);
    }

    /** The member's name in the log. */
    String name() {
        return LogText.memberName(id, instanceId, clientId, clientHost);
    }
}

package akkord.actors.group.core.consumer;

import akkord.protocol.group.GroupRequest.ConsumerHeartbeat;
import akkord.protocol.group.GroupRequest.ShareHeartbeat;
import akkord.protocol.security.AclSubject;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client details and subscription that a member has sent. Members of share groups have no regex, assignor or
 * rebalance timeout.
 *
 * @param rebalanceTimeoutMillis how long the member may take to revoke partitions
 * @param topics the subscribed names, sorted
 * @param regex empty if there is none
 * @param assignor the preferred assignor; null for any
 * @param subject whose ACLs limit the topics that {@code regex} matches; null for no limit
 */
public record MemberProfile(
        @Nullable String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMillis,
        List<String> topics,
        String regex,
        @Nullable String assignor,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable AclSubject subject) {

    /** A profile that no ACL limits. */
    public MemberProfile(
            @Nullable String rackId,
            String clientId,
            String clientHost,
            int rebalanceTimeoutMillis,
            List<String> topics,
            String regex,
            @Nullable String assignor) {
        this(rackId, clientId, clientHost, rebalanceTimeoutMillis, topics, regex, assignor, null);
    }

    private static final int AS_BEFORE = -1;

    /** The profile before the first heartbeat. */
    public static final MemberProfile BLANK = new MemberProfile(null, "", "", 0, List.of(), "", null);

    public MemberProfile {
        topics = List.copyOf(topics);
    }

    /** The profile from a classic JoinGroup request. */
    public static MemberProfile ofClassic(
            String clientId, String clientHost, int rebalanceTimeoutMillis, Collection<String> topics) {
        List<String> inOrder = topics.stream().distinct().sorted().toList();
        return new MemberProfile(null, clientId, clientHost, rebalanceTimeoutMillis, inOrder, "", null);
    }

    /** Applies the fields that are set in the heartbeat. */
    public MemberProfile with(ConsumerHeartbeat heartbeat) {
        String expression = Objects.requireNonNullElse(heartbeat.regex(), regex);
        return new MemberProfile(
                heartbeat.rackId() == null ? rackId : heartbeat.rackId(),
                heartbeat.clientId(),
                heartbeat.clientHost(),
                heartbeat.rebalanceTimeoutMillis() == AS_BEFORE
                        ? rebalanceTimeoutMillis
                        : heartbeat.rebalanceTimeoutMillis(),
                sorted(heartbeat.topics()),
                expression,
                heartbeat.assignor() == null ? assignor : heartbeat.assignor(),
                expression.isEmpty() ? null : heartbeat.subject());
    }

    /** Applies the fields that are set in the heartbeat. */
    public MemberProfile with(ShareHeartbeat heartbeat) {
        return new MemberProfile(
                heartbeat.rackId() == null ? rackId : heartbeat.rackId(),
                heartbeat.clientId(),
                heartbeat.clientHost(),
                rebalanceTimeoutMillis,
                sorted(heartbeat.topics()),
                regex,
                assignor);
    }

    private List<String> sorted(@Nullable List<String> said) {
        return said == null ? topics : said.stream().distinct().sorted().toList();
    }

    /** Whether both have the same subscription. */
    public boolean hasSameSubscription(MemberProfile other) {
        return topics.equals(other.topics) && regex.equals(other.regex) && Objects.equals(subject, other.subject);
    }
}

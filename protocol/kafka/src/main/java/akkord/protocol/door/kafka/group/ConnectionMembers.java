package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupRequest.ConsumerHeartbeat;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the group members whose heartbeats a connection has carried, and notifies their coordinators when the client
 * closes it. The coordinator decides what follows, since the member may have moved to another connection. A proxy's
 * connection may carry many members; those beyond the limit are not tracked and expire by session timeout. Event loop
 * only.
 */
public final class ConnectionMembers {

    static final int MEMBERS_MAX = 1_000;

    /** Limits group name plus member id. With Kafka's clients they total about a hundred characters. */
    private static final int NAME_CHARS_MAX = 1_000;

    private static final AttributeKey<ConnectionMembers> OF_CONNECTION =
            AttributeKey.valueOf(ConnectionMembers.class, "heard");

    private record GroupMember(String group, String member) {}

    private final GroupAccess groups;
    private final Set<GroupMember> heard = new LinkedHashSet<>();
    private GroupMember last = new GroupMember("", "");

    private ConnectionMembers(GroupAccess groups) {
        this.groups = groups;
    }

    /** The tracker of the call's connection, created on first use. */
    public static ConnectionMembers on(Call call, GroupAccess groups) {
        Attribute<ConnectionMembers> attribute = call.ofConnection().attr(OF_CONNECTION);
        ConnectionMembers known = attribute.get();
        if (known != null) return known;
        ConnectionMembers fresh = new ConnectionMembers(groups);
        attribute.set(fresh);
        call.onClientClosed(fresh::tell);
        return fresh;
    }

    /** Tracks the member, or forgets it if the epoch means that it leaves. */
    public void heartbeat(String group, String member, int memberEpoch) {
        if (memberEpoch < ConsumerHeartbeat.JOINS) left(group, member);
        else heard(group, member);
    }

    /** Tracks the member. Costs one comparison in the usual case of one member per connection. */
    void heard(String group, String member) {
        if (last.member().equals(member) && last.group().equals(group)) return;
        if (group.length() + member.length() > NAME_CHARS_MAX) return;
        last = new GroupMember(group, member);
        if (heard.size() < MEMBERS_MAX) heard.add(last);
    }

    /** Forgets a member that left its group. */
    void left(String group, String member) {
        heard.remove(new GroupMember(group, member));
        last = new GroupMember("", "");
    }

    private void tell() {
        Map<String, List<String>> byGroup = new HashMap<>();
        for (GroupMember each : heard)
            byGroup.computeIfAbsent(each.group(), group -> new ArrayList<>()).add(each.member());
        byGroup.forEach(
                (group, members) -> groups.onThisNode().tell(group, new GroupCommand.ConnectionClosed(members)));
    }
}

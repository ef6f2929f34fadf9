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
 * Whose heartbeats one connection has carried, so that coordinators are told when its client closes it. What that means
 * is for them to say: the member may be heard of on another connection by now. A proxy's connection may carry many: of
 * those beyond a bound nothing is remembered, and their sessions count. Event loop only.
 */
public final class ConnectionMembers {

    static final int MEMBERS_MAX = 1_000;

    /** Of a group's name and a member's id together; those of Kafka's clients have some hundred. */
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

    /** Of the call's connection. */
    public static ConnectionMembers on(Call call, GroupAccess groups) {
        Attribute<ConnectionMembers> attribute = call.ofConnection().attr(OF_CONNECTION);
        ConnectionMembers known = attribute.get();
        if (known != null) return known;
        ConnectionMembers fresh = new ConnectionMembers(groups);
        attribute.set(fresh);
        call.onClientClosed(fresh::tell);
        return fresh;
    }

    /** By a heartbeat that says whether the member is there or leaves. */
    public void heartbeat(String group, String member, int memberEpoch) {
        if (memberEpoch < ConsumerHeartbeat.JOINS) left(group, member);
        else heard(group, member);
    }

    /** Most connections carry one member: it costs a comparison. */
    void heard(String group, String member) {
        if (last.member().equals(member) && last.group().equals(group)) return;
        if (group.length() + member.length() > NAME_CHARS_MAX) return;
        last = new GroupMember(group, member);
        if (heard.size() < MEMBERS_MAX) heard.add(last);
    }

    /** Its connection may close now. */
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

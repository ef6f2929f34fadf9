package akkord.protocol.door.kafka.share;

import akkord.protocol.config.GroupConfigs;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.share.ShareKeepers;

/** The node-wide state that ShareFetch and ShareAcknowledge share. */
record ShareDoor(
        ShareSessions sessions,
        ShareEndings endings,
        ShareReader reader,
        ShareAcknowledging acknowledging,
        ShareGroups groups,
        CurrentLeaders current) {

    private static final String SESSIONS_MAX = "group.share.max.share.sessions";

    static ShareDoor of(ShareContext context, Leaders leaders, CurrentLeaders current) {
        ShareSessions sessions = new ShareSessions(context.settings().integer(SESSIONS_MAX));
        ShareGroups groups = new ConfiguredShareGroups(GroupConfigs.over(
                context::settings, group -> context.metadata().image().groupConfig(group)));
        ShareKeepers keepers = new ShareKeepers(context::groups, context::shares);
        return new ShareDoor(
                sessions,
                new ShareEndings(sessions, leaders, keepers),
                new ShareReader(leaders, keepers, groups),
                new ShareAcknowledging(leaders, keepers),
                groups,
                current);
    }
}

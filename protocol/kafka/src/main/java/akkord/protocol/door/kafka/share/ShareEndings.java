package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.share.ShareKeepers;
import akkord.protocol.share.ShareKey;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;

/** Ends share sessions, on request or when their connection closes, and releases their records. */
final class ShareEndings {

    private static final AttributeKey<Boolean> IS_WATCHED = AttributeKey.valueOf(ShareEndings.class, "isWatched");

    private final ShareSessions sessions;
    private final Leaders leaders;
    private final ShareKeepers keepers;

    ShareEndings(ShareSessions sessions, Leaders leaders, ShareKeepers keepers) {
        this.sessions = sessions;
        this.leaders = leaders;
        this.keepers = keepers;
    }

    /** Ends this connection's sessions when it closes. Event loop only. */
    void watch(Call call) {
        Attribute<Boolean> watched = call.ofConnection().attr(IS_WATCHED);
        if (watched.getAndSet(true) != null) return;
        Object connection = call.ofConnection();
        call.onConnectionClosed(() -> sessions.of(connection).forEach(this::end));
    }

    /** Closes the session and releases its unacknowledged records. */
    void end(ShareSession session) {
        if (!sessions.close(session)) return;
        String member = session.member().id();
        for (PartitionKey key : session.held()) {
            // The member may since have acquired records through the partition's new leader.
            if (!(leaders.find(key, Leaders.ANY_EPOCH) instanceof Leaders.Found.Leader)) continue;
            ShareKey share = session.member().share(key);
            keepers.releaseAll(member, share);
        }
    }
}

package akkord.protocol.door.kafka.connection;

import akkord.protocol.door.kafka.login.Login;
import akkord.protocol.roster.ClientControl;
import akkord.protocol.roster.ClientLabel;
import akkord.protocol.roster.ClientReport.Origin;
import akkord.protocol.roster.RosterEntry;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.jspecify.annotations.Nullable;

/** Keeps a connection's entry in the list of clients up to date, from the requests that it sends. Event loop only. */
final class ListedClient {
    private static final long NOTE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RosterEntry entry;
    private final ClientControl control;
    private String library = "";
    private boolean isListed;
    private long nextNoteNanos = System.nanoTime();

    ListedClient(RosterEntry entry, ClientControl control) {
        this.entry = entry;
        this.control = control;
    }

    void onRequest(Login login, @Nullable String clientId, @Nullable Object body) {
        if (body instanceof ApiVersionsRequestData versions) {
            library = ClientLabel.printable(
                    (versions.clientSoftwareName() + " " + versions.clientSoftwareVersion()).strip());
            isListed = false;
        }
        String group = groupOf(body);
        if (group != null) entry.reads().note(Origin.group(group));
        if (isListed || !login.isKnown()) return;
        isListed = true;
        entry.list(
                new ClientLabel("Kafka", login.caller(), Objects.requireNonNullElse(clientId, ""), library, ""),
                control);
    }

    /** Looks at one fetch a second, so that a busy consumer does not pay for the list. */
    void onFetch(long nowNanos, Supplier<Stream<String>> topics) {
        if (nowNanos - nextNoteNanos < 0) return;
        nextNoteNanos = nowNanos + NOTE_INTERVAL_NANOS;
        topics.get().distinct().map(Origin::topic).forEach(entry.reads()::note);
    }

    private static @Nullable String groupOf(@Nullable Object body) {
        if (body instanceof HeartbeatRequestData classic) return classic.groupId();
        if (body instanceof ConsumerGroupHeartbeatRequestData consumer) return consumer.groupId();
        if (body instanceof ShareGroupHeartbeatRequestData share) return share.groupId();
        return body instanceof StreamsGroupHeartbeatRequestData streams ? streams.groupId() : null;
    }

    String library() {
        return library;
    }

    void remove() {
        entry.end();
    }
}

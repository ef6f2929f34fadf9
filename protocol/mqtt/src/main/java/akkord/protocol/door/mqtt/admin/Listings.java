package akkord.protocol.door.mqtt.admin;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.SessionTable;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsResponse;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedResponse;
import akkord.protocol.grpc.v1.MqttClientSummary;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttRetainedLevel;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import java.util.Comparator;
import java.util.List;

/** Pages of clients and of retained messages. */
final class Listings {

    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;
    private static final int PAGE_BYTES_MAX = 1 << 20;
    private static final int SUBSCRIPTIONS_MAX = 100;
    private static final int PAYLOAD_BYTES_MAX = 256;

    private Listings() {}

    static ListMqttClientsResponse clients(SessionTable table, ListMqttClientsRequest in, long nowMillis) {
        ListMqttClientsResponse.Builder page = ListMqttClientsResponse.newBuilder();
        long bytes = 0;
        for (Owners owners : table.from("")) {
            Owner owner = owners.current();
            if (owner == null || owner.hasExpired(nowMillis)) continue;
            if (owner.isOnline()) page.setConnected(page.getConnected() + 1);
            else page.setOffline(page.getOffline() + 1);
            if (!owners.clientId().startsWith(in.getPrefix())
                    || owners.clientId().compareTo(in.getAfter()) <= 0) continue;
            if (page.getClientsCount() == limit(in.getLimit()) || bytes > PAGE_BYTES_MAX) page.setMore(true);
            else {
                MqttClientSummary client = client(owners.clientId(), owner);
                bytes += client.getSerializedSize();
                page.addClients(client);
            }
        }
        return page.build();
    }

    static ListMqttRetainedResponse retained(RetainedMessages messages, ListMqttRetainedRequest in) {

        int limit = limit(in.getLimit());
        List<RetainedMessages.Level> levels =
                messages.levels(in.getPrefix(), in.hasAfter() ? in.getAfter() : null, limit + 1);
        ListMqttRetainedResponse.Builder page =
                ListMqttRetainedResponse.newBuilder().setMessages(messages.count());
        long bytes = 0;
        for (RetainedMessages.Level level : levels) {
            if (page.getLevelsCount() == limit || bytes > PAGE_BYTES_MAX)
                return page.setMore(true).build();
            MqttRetainedLevel.Builder row =
                    page.addLevelsBuilder().setLevel(level.name()).setHasChildren(level.hasChildren());
            bytes += level.name().length();
            Message message = level.message();
            if (message == null) continue;
            int size = message.payload().size();
            row.setSize(size)
                    .setQos(message.qos())
                    .setPayload(message.payload().substring(0, Math.min(size, PAYLOAD_BYTES_MAX)));
        }
        return page.build();
    }

    private static MqttClientSummary client(String clientId, Owner owner) {
        MqttPresence presence = owner.presence();
        Checkpoint checkpoint = owner.checkpoint();
        MqttSession session = checkpoint == null ? MqttSession.getDefaultInstance() : checkpoint.session();
        MqttClientSummary.Builder client = MqttClientSummary.newBuilder()
                .setClientId(clientId)
                .setConnected(owner.isOnline())
                .setNode(presence.getNode().getId())
                .setPrincipal(presence.getPrincipal())
                .setAddress(presence.getAddress())
                .setProtocol(Version.ofLevel(presence.getProtocolLevel())
                        .map(Version::text)
                        .orElse(""))
                .setSinceMs(presence.getSinceMs())
                .setSessionExpirySeconds(presence.getSessionExpirySeconds())
                .setWillTopic(presence.getWill().getMessage().getKey().toStringUtf8())
                .setSubscriptionCount(session.getSubscriptionsCount())
                .setInFlight(session.getInFlightCount());
        session.getSubscriptionsList().stream()
                .sorted(Comparator.comparing(MqttStoredSubscription::getFilter))
                .limit(SUBSCRIPTIONS_MAX)
                .forEach(each -> client.addSubscriptionsBuilder()
                        .setFilter(each.getFilter())
                        .setQos(each.getQos()));
        return client.build();
    }

    private static int limit(int asked) {
        return asked == 0 ? LIMIT_DEFAULT : (int) Math.min(LIMIT_MAX, Integer.toUnsignedLong(asked));
    }
}

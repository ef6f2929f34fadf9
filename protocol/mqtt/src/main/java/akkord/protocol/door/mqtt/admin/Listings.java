package akkord.protocol.door.mqtt.admin;

import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.door.mqtt.state.Pages;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.grpc.v1.ListMqttClientsRequest;
import akkord.protocol.grpc.v1.ListMqttClientsResponse;
import akkord.protocol.grpc.v1.ListMqttRetainedRequest;
import akkord.protocol.grpc.v1.ListMqttRetainedResponse;
import akkord.protocol.grpc.v1.MqttClientSummary;
import akkord.protocol.grpc.v1.MqttListedSession;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttRetainedLevel;
import akkord.protocol.grpc.v1.MqttShardEntry;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.ReadMqttShardsRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Pages of clients and of retained messages, gathered from the holders of all shards. */
final class Listings {

    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;
    private static final int PAGE_BYTES_MAX = 1 << 20;

    private final Broker broker;

    Listings(Broker broker) {
        this.broker = broker;
    }

    /** Returns entries of {@link MqttListedSession}: more than {@code count} unless the page is full or there are no more. */
    CompletionStage<MqttShardPage> sessions(String prefix, String after, int count) {
        return broker.watches()
                .sync()
                .thenCompose(synced -> scan(
                        broker.watches().allShards().setSessionPrefix(prefix).setAfter(after),
                        count,
                        MqttShardPage.getDefaultInstance()));
    }

    CompletionStage<ListMqttClientsResponse> clients(ListMqttClientsRequest in) {
        int limit = limit(in.getLimit());
        return sessions(in.getPrefix(), in.getAfter(), limit)
                .thenCombine(broker.totals(), (page, totals) -> ListMqttClientsResponse.newBuilder()
                        .setConnected((int) totals.getConnected())
                        .setOffline((int) (totals.getSessions() - totals.getConnected()))
                        .addAllClients(page.getEntriesList().stream()
                                .limit(limit)
                                .map(Listings::client)
                                .toList())
                        .setMore(page.getEntriesCount() > limit || page.hasScannedTo())
                        .build());
    }

    CompletionStage<ListMqttRetainedResponse> retained(ListMqttRetainedRequest in) {
        int limit = limit(in.getLimit());
        return broker.retained()
                .sync()
                .thenCompose(synced -> {
                    ReadMqttShardsRequest.Builder request =
                            broker.retained().request(Shards.SPREAD).setLevelPrefix(in.getPrefix());
                    if (in.hasAfter()) request.setAfter(in.getAfter());
                    return scan(request, limit, MqttShardPage.getDefaultInstance());
                })
                .thenCompose(page -> broker.totals().thenApply(totals -> {
                    // Several shards may have topics below one level.
                    Map<String, MqttRetainedLevel> levels = new LinkedHashMap<>();
                    for (MqttShardEntry entry : page.getEntriesList())
                        levels.merge(
                                entry.getKey(),
                                Pages.value(entry, MqttRetainedLevel.parser()),
                                (one, other) -> one.toBuilder().mergeFrom(other).build());
                    return ListMqttRetainedResponse.newBuilder()
                            .setMessages((int) totals.getRetained())
                            .addAllLevels(levels.values().stream().limit(limit).toList())
                            .setMore(levels.size() > limit || page.hasScannedTo())
                            .build();
                }));
    }

    private CompletionStage<MqttShardPage> scan(
            ReadMqttShardsRequest.Builder request, int count, MqttShardPage before) {
        return broker.queries().ask(request.build()).thenCompose(pages -> {
            MqttShardPage all = before.toBuilder()
                    .clearScannedTo()
                    .mergeFrom(Pages.merge(pages.values()))
                    .build();
            boolean isFull = all.getSerializedSize() > PAGE_BYTES_MAX
                    || all.getEntriesList().stream()
                                    .map(MqttShardEntry::getKey)
                                    .distinct()
                                    .count()
                            > count;
            return isFull || !all.hasScannedTo()
                    ? CompletableFuture.completedFuture(all)
                    : scan(request.setAfter(all.getScannedTo()), count, all);
        });
    }

    private static MqttClientSummary client(MqttShardEntry entry) {
        MqttListedSession session = Pages.value(entry, MqttListedSession.parser());
        MqttPresence presence = session.getPresence();
        MqttClientSummary.Builder client = MqttClientSummary.newBuilder()
                .setClientId(entry.getKey())
                .setConnected(presence.getPhase() == MqttPresence.Phase.PHASE_ONLINE)
                .setNode(presence.getNode().getId())
                .setPrincipal(presence.getPrincipal())
                .setAddress(presence.getAddress())
                .setProtocol(Version.ofLevel(presence.getProtocolLevel())
                        .map(Version::text)
                        .orElse(""))
                .setSinceMs(presence.getSinceMs())
                .setSessionExpirySeconds(presence.getSessionExpirySeconds())
                .setWillTopic(presence.getWill().getMessage().getKey().toStringUtf8())
                .setSubscriptionCount(session.getSubscriptionCount())
                .setInFlight(session.getInFlight());
        session.getSubscriptionsList().forEach(each -> client.addSubscriptionsBuilder()
                .setFilter(each.getFilter())
                .setQos(each.getQos()));
        return client.build();
    }

    private static int limit(int asked) {
        return asked == 0 ? LIMIT_DEFAULT : (int) Math.min(LIMIT_MAX, Integer.toUnsignedLong(asked));
    }
}

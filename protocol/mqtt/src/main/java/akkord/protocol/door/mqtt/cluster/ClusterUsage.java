package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.door.mqtt.shard.Shard;
import akkord.protocol.door.mqtt.state.Shards;
import akkord.protocol.door.mqtt.state.Usage;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.MqttShardTotals;
import akkord.protocol.grpc.v1.MqttStart;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The totals of all shards, and the limits that apply to them. Any thread. */
public final class ClusterUsage implements Usage {

    /** The default of both limits for each node that holds shards. */
    private static final long DISK_BYTES_PER_NODE = 2L << 30;

    private final MqttSettings settings;
    private final StateStore state;
    private final IntFunction<@Nullable Shard> held;
    private volatile Map<Integer, MqttShardPage> counted = Map.of();

    ClusterUsage(MqttSettings settings, StateStore state, IntFunction<@Nullable Shard> held) {
        this.settings = settings;
        this.state = state;
        this.held = held;
    }

    @Override
    public long sessionBytes() {
        return sum(Shard::sessionBytes, MqttShardTotals::getSessionBytes);
    }

    @Override
    public long persistentSessionBytes() {
        return sum(Shard::persistentSessionBytes, MqttShardTotals::getPersistentSessionBytes);
    }

    @Override
    public long retainedBytes() {
        return sum(Shard::retainedBytes, MqttShardTotals::getRetainedBytes);
    }

    @Override
    public long sessionBytesMax() {
        return orDefault(settings.sessionsBytesMax());
    }

    @Override
    public long retainedBytesMax() {
        return orDefault(settings.retainedBytesMax());
    }

    /** Takes the answers to a query for totals, and returns their sum. A shared filter has the starts of all shards. */
    MqttShardTotals set(Map<Integer, MqttShardPage> pages) {
        counted = pages;
        MqttShardTotals.Builder sum = MqttShardTotals.newBuilder();
        for (MqttShardPage page : pages.values()) {
            MqttShardTotals each = page.getTotals();
            sum.setSessions(sum.getSessions() + each.getSessions())
                    .setConnected(sum.getConnected() + each.getConnected())
                    .setSubscriptions(sum.getSubscriptions() + each.getSubscriptions())
                    .setRetained(sum.getRetained() + each.getRetained());
            each.getSharedMap()
                    .forEach((filter, start) -> sum.putShared(
                            filter,
                            sum.getSharedOrDefault(filter, MqttStart.getDefaultInstance()).toBuilder()
                                    .mergeFrom(start)
                                    .build()));
        }
        return sum.build();
    }

    /** Sums over the shards that this node holds. */
    long here(ToLongFunction<Shard> value) {
        return sum(value, elsewhere -> 0);
    }

    private long sum(ToLongFunction<Shard> here, ToLongFunction<MqttShardTotals> elsewhere) {
        long sum = 0;
        for (int number : Shards.SPREAD) {
            Shard shard = held.apply(number);
            sum += shard != null
                    ? here.applyAsLong(shard)
                    : elsewhere.applyAsLong(counted.getOrDefault(number, MqttShardPage.getDefaultInstance())
                            .getTotals());
        }
        return sum;
    }

    private long orDefault(long setting) {
        if (setting != 0) return setting;
        return DISK_BYTES_PER_NODE
                * Math.max(1, Math.min(Shards.COUNT, state.nodes().size()));
    }
}

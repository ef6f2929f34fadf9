package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.actors.share.ShareContext;
import akkord.actors.share.ShareKeeper;
import akkord.actors.share.ShareSettings;
import akkord.actors.share.core.DelayLimits;
import akkord.actors.share.core.OrderLimits;
import akkord.actors.share.core.ShareLimits;
import akkord.protocol.config.GroupConfig;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.order.OrderBy;
import akkord.protocol.share.DeadLetter;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.share.ShareKey;
import akkord.protocol.share.SubscriptionGroups;
import akkord.sharding.group.FirstUse;
import akkord.sharding.share.DeadLetterSweep;
import akkord.sharding.share.ShareLink;
import akkord.sharding.share.ShareSharding;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The share-partition entities on this node, and access to those on all nodes. */
final class SharePlane {

    private static final String DELIVERY_LIMIT = "share.delivery.count.limit";

    private final ActorSystem<?> system;
    private final Config config;
    private final LongSupplier clock;
    private final GroupConfigs groups;
    private final MetadataCache metadata;
    private final ShareLink link;
    private final DeadLetterSweep sweep;
    private final CompletableFuture<DeadLetters> letters = new CompletableFuture<>();
    private final CompletableFuture<DelayedRecords> delays = new CompletableFuture<>();
    private final CompletableFuture<RecordKeys> keys = new CompletableFuture<>();
    private final long keyBytesMax;

    /** @param regions starts the shard region here, too */
    SharePlane(
            ActorSystem<?> system,
            Config effective,
            FirstUse regions,
            LongSupplier clock,
            GroupConfigs groups,
            MetadataCache metadata,
            Function<ShareAccess, DeadLetterSweep> sweep) {
        this.system = system;
        this.config = effective.getConfig("akkord.share");
        this.keyBytesMax = config.getBytes("key-order-size-max");
        this.clock = clock;
        this.groups = groups;
        this.metadata = metadata;
        this.link = new ShareLink(system, config.getDuration("answer-timeout"), regions);
        this.sweep = sweep.apply(link);
    }

    ShareAccess access() {
        return link;
    }

    void startRegion() {
        ShareSettings settings = ShareSettings.from(config);
        long timersMax = config.getLong("timers-max");
        ShareContext context = new ShareContext(
                settings,
                key -> limits(key.group(), settings, timersMax),
                clock,
                this::copy,
                this::scan,
                this::scanKeys,
                () -> ThreadLocalRandom.current().nextLong());
        ShareSharding.start(system, (key, passivate) -> ShareKeeper.create(context, key, passivate));
        Duration interval = config.getDuration("dead-letters.sweep-interval");
        system.scheduler().scheduleWithFixedDelay(interval, interval, sweep::runIfFirst, system.executionContext());
        sweepSoon(sweep::run);
    }

    private ShareLimits limits(String name, ShareSettings settings, long timersMax) {
        GroupConfig group = groups.of(name);
        boolean isSubscription = SubscriptionGroups.includes(name);
        return new ShareLimits(
                group.integer("share.partition.max.record.locks"),
                isSubscription && !group.own().containsKey(DELIVERY_LIMIT)
                        ? SubscriptionGroups.DELIVERIES_MAX
                        : group.integer(DELIVERY_LIMIT),
                group.integer("share.record.lock.duration.ms"),
                group.flag("share.renew.acknowledge.enable"),
                settings.waitersMax(),
                settings.letters().limits(true),
                new DelayLimits(
                        group.flag("akkord.share.delay.enable"),
                        SubscriptionGroups.retryMillis(name, group),
                        SubscriptionGroups.retryMillisMax(name, group),
                        timersMax,
                        // one less, because both clocks round down
                        System.currentTimeMillis() - clock.getAsLong() - 1,
                        SubscriptionGroups.retriesWithoutPause(name, group)),
                isSubscription,
                order(name, group));
    }

    private @Nullable OrderLimits order(String name, GroupConfig group) {
        OrderBy orderBy = group.orderBy();
        if (orderBy.equals(OrderBy.NONE)) return null;
        return new OrderLimits(
                new RecordKeys.Source(orderBy, group.readsUncommitted()), group.holdsKeys(), keyBytesMax);
    }

    private CompletionStage<RecordKeys.Scan> scanKeys(TopicIdPartition partition, long from, RecordKeys.Source source) {
        return keys.thenCompose(reader -> reader.scan(partition, from, source));
    }

    /** Sets the reader of ordering keys. Until it is available, groups with order by key get no records. */
    void recordKeys(CompletionStage<RecordKeys> reader) {
        reader.thenAccept(keys::complete);
    }

    private CompletionStage<DelayedRecords.Scan> scan(TopicIdPartition partition, long from, int recordsMax) {
        return delays.thenCompose(reader -> reader.scan(partition, from, recordsMax));
    }

    /** Sets the reader of delay headers. Until it is available, groups that honour them get no new records. */
    void delayedRecords(CompletionStage<DelayedRecords> reader) {
        reader.thenAccept(delays::complete);
    }

    private CompletionStage<DeadLetters.Copied> copy(ShareKey key, List<DeadLetter> some, DeadLetters.Numbers numbers) {
        return letters.thenCompose(written -> written.copy(key, some, numbers));
    }

    /** Sets the writer of dead letters. Until it is available, dead letters wait. */
    void deadLetters(CompletionStage<DeadLetters> who) {
        who.thenAccept(letters::complete);
    }

    private void sweepSoon(Runnable what) {
        system.scheduler()
                .scheduleOnce(config.getDuration("dead-letters.sweep-after"), what, system.executionContext());
    }

    void nodeLost() {
        link.nodeLost();
        sweepSoon(sweep::runIfFirst);
    }

    void stop() {
        link.stop();
    }
}

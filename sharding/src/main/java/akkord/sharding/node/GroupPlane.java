package akkord.sharding.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akkord.actors.group.GroupContext;
import akkord.actors.group.GroupCoordinator;
import akkord.actors.group.GroupDirectory;
import akkord.actors.group.GroupSettings;
import akkord.actors.group.WakeCounts;
import akkord.actors.group.core.GroupLimits;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.share.DeadLetters;
import akkord.protocol.share.DelayedRecords;
import akkord.protocol.share.RecordKeys;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.share.ShareCommand;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionAccess;
import akkord.sharding.ask.LargeMessages;
import akkord.sharding.group.ApplicationTopics;
import akkord.sharding.group.FirstUse;
import akkord.sharding.group.GroupLink;
import akkord.sharding.group.GroupSharding;
import akkord.sharding.group.GroupWatch;
import akkord.sharding.group.RegionStart;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.share.DeadLetterSweep;
import akkord.sharding.share.LeftoverSweep;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group coordinators on this node, and access to those on all nodes. They start lazily: on the first request, or
 * shortly after the node has started.
 */
final class GroupPlane {

    private static final String SWEEP_MILLIS = "offsets.retention.check.interval.ms";

    private static final Logger LOG = LoggerFactory.getLogger(GroupPlane.class);

    private final ActorSystem<?> system;
    private final int nodeId;
    private final LiveSettings live;
    private final Config config;
    private final ClusterEvents events;
    private final MetadataCache metadata;
    private final ControllerAccess controller;
    private final FirstUse regions = new FirstUse(this::startRegions);
    private final LargeMessages large;
    private final GroupLink link;
    /** A steady clock, so that sessions do not expire when the machine's clock is set. */
    private final LongSupplier clock = SteadyTime::millis;

    private final SharePlane shares;
    private volatile TransactionAccess transactions = TransactionAccess.NONE;

    GroupPlane(
            ActorSystem<?> system,
            int nodeId,
            LiveSettings live,
            Config effective,
            ClusterEvents events,
            MetadataCache metadata,
            ControllerAccess controller) {
        this.system = system;
        this.nodeId = nodeId;
        this.live = live;
        this.config = effective.getConfig("akkord.group");
        this.events = events;
        this.metadata = metadata;
        this.controller = controller;
        this.large = new LargeMessages(
                system, "large-group-messages", () -> metadata.image().nodes().size() > 1);
        this.link = new GroupLink(system, config.getDuration("answer-timeout"), regions, large);
        this.shares = new SharePlane(
                system,
                effective,
                regions,
                clock,
                groupConfigs(),
                metadata,
                access -> new DeadLetterSweep(nodeId, metadata, new ShareOffsets(() -> link, () -> access)));
        NodeStop.at(system, Step.CLOSE_DOORS, "requests of groups", () -> {
            link.stop();
            shares.stop();
            return CompletableFuture.completedFuture(Done.getInstance());
        });
    }

    GroupAccess access() {
        return link;
    }

    /** Share-partitions are placed as groups are, and started with them. */
    ShareAccess shares() {
        return shares.access();
    }

    /** Sets the writer of the share groups' dead letters. */
    void deadLetters(CompletionStage<DeadLetters> who) {
        shares.deadLetters(who);
    }

    /** Sets the reader of the delay headers that share groups honour. */
    void delayedRecords(CompletionStage<DelayedRecords> reader) {
        shares.delayedRecords(reader);
    }

    /** Sets the reader of the share groups' ordering keys. */
    void recordKeys(CompletionStage<RecordKeys> reader) {
        shares.recordKeys(reader);
    }

    /** Sets the access to transaction coordinators, which know the transaction that offsets belong to. */
    void transactions(TransactionAccess known) {
        transactions = known;
    }

    /**
     * Starts the regions even without a request, because other nodes need them: the oldest node allocates all shards.
     */
    void startSoon(BooleanSupplier portsOpen) {
        RegionStart.schedule(system, config.getDuration("start-after"), portsOpen, () -> regions.begin()
                .exceptionally(failure -> {
                    LOG.warn("groups cannot be coordinated here: {}", failure.toString());
                    return null;
                }));
    }

    private void startRegions() {
        if (CoordinatedShutdown.get(system).getShutdownReason().isPresent())
            throw new IllegalStateException("the node stops");
        GroupSettings settings = GroupSettings.from(config);
        GroupContext context = new GroupContext(
                nodeId,
                GroupLimits.of(
                        live.file(),
                        settings.newMemberJoin().toMillis(),
                        settings.newMembersExpectedMax(),
                        settings.pace(),
                        settings.closing()),
                settings,
                events,
                clock,
                link::tellDirectory,
                share -> shares.access().tell(share, new ShareCommand.Forget(system.ignoreRef())),
                metadata::image,
                groupConfigs(),
                new WakeCounts(),
                () -> transactions,
                new ApplicationTopics(controller),
                large::tell);
        large.start((group, command) -> link.tell(group, (GroupCommand) command));
        LeftoverSweep leftovers = new LeftoverSweep(
                ReplicatedJournal.get(system)::keptIds,
                link,
                shares.access(),
                metadata::image,
                system.ignoreRef(),
                clock,
                settings.sweptAtATimeMax());
        GroupSharding.start(
                system,
                (group, passivate) -> GroupCoordinator.create(context, group, passivate),
                id -> GroupDirectory.create(
                        id, settings, group -> link.sweep(group, clock.getAsLong()), listed -> system.executionContext()
                                .execute(() -> leftovers.run(listed, group -> GroupSharding.isListedBy(group, id)))));
        shares.startRegion();
        system.systemActorOf(
                GroupWatch.create(
                        () -> link.sweep(clock.getAsLong()),
                        Duration.ofMillis(live.file().number(SWEEP_MILLIS)),
                        this::nodeLost),
                "group-watch",
                Props.empty());
    }

    private GroupConfigs groupConfigs() {
        return GroupConfigs.over(live::now, group -> metadata.image().groupConfig(group));
    }

    private void nodeLost() {
        link.nodeLost();
        shares.nodeLost();
    }
}

package akkord.sharding.group;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.cluster.Member;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.typed.Cluster;
import akkord.actors.group.GroupCoordinator;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.ListParts;
import akkord.protocol.domain.LocalRequest;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupReply;
import akkord.sharding.allocation.NodeRole;
import akkord.sharding.ask.LargeMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends requests to group coordinators through their shards, on any node. Thread-safe. */
public final class GroupLink implements GroupAccess {

    private static final EntityAsks.Errors ERRORS =
            new EntityAsks.Errors(ErrorCode.NOT_COORDINATOR, "the group's coordinator");

    private final ActorSystem<?> system;
    private final Duration answerWithin;
    private final EntityAsks asks;
    private final LargeMessages large;
    private final GroupAccess onThisNode = new OnThisNode();

    /**
     * @param answerWithin the timeout of requests that do not wait for other members
     * @param regions starts the shard regions, which every request needs
     * @param large carries the commands that exceed a frame between nodes
     */
    public GroupLink(ActorSystem<?> system, Duration answerWithin, FirstUse regions, LargeMessages large) {
        this.large = large;
        this.system = system;
        this.answerWithin = answerWithin;
        this.asks = new EntityAsks(system, regions, ERRORS);
    }

    @Override
    public <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command) {
        return ask(group, answerWithin, command);
    }

    @Override
    public <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command) {
        return asks.<GroupCommand, R>ask(
                () -> coordinator(group), atMost, replyTo -> fitting(group, command.apply(replyTo)));
    }

    /**
     * Returns the command if it fits a frame. A larger one is sent in parts to the coordinator's node, and is replaced by a command
     * without effect.
     */
    private GroupCommand fitting(String group, GroupCommand command) {
        LargeMessages.Large serialized = large.ifLarge(command);
        if (serialized == null) return command;
        asks.<GroupCommand, GroupReply.Located>ask(() -> coordinator(group), answerWithin, GroupCommand.Locate::of)
                .thenAccept(located -> {
                    for (Member member : Cluster.get(system).state().getMembers())
                        if (member.hasRole(NodeRole.of(located.node())))
                            large.tell(member.address(), group, serialized);
                });
        return GroupCommand.Locate.of(system.ignoreRef());
    }

    @Override
    public void tell(String group, GroupCommand command) {
        asks.tell(() -> coordinator(group), command);
    }

    @Override
    public CompletionStage<List<GroupListing>> list() {
        CompletionStage<List<GroupListing>> all = CompletableFuture.completedFuture(List.of());
        for (int number = 0; number < GroupSharding.DIRECTORY_COUNT; number++) {
            String id = Integer.toString(number);
            all = all.thenCombine(ListParts.all(after -> listed(id, after), GroupListing::group), (former, more) -> {
                List<GroupListing> both = new ArrayList<>(former);
                both.addAll(more);
                return both;
            });
        }
        return all;
    }

    private CompletionStage<ListParts.Part<GroupListing>> listed(String directory, String after) {
        return asks.<DirectoryCommand, DirectoryCommand.Groups>ask(
                        () -> directory(directory),
                        answerWithin,
                        replyTo -> new DirectoryCommand.ListGroups(after, replyTo))
                .thenApply(part -> new ListParts.Part<>(part.groups(), part.more()));
    }

    @Override
    public CompletionStage<List<GroupListing>> listHere() {
        return list().thenCombine(
                        ListedShards.ask(system, asks, GroupSharding.GROUPS, answerWithin),
                        (groups, shards) -> groups.stream()
                                .filter(group -> shards.include(GroupSharding.shardOf(group.group())))
                                .toList());
    }

    @Override
    public long storedVersion(String group) {
        return GroupCoordinator.storedVersion(system, group);
    }

    /** Sends a command to the directory that lists {@code group}. */
    public void tellDirectory(String group, DirectoryCommand command) {
        directory(GroupSharding.directoryOf(group)).tell(command);
    }

    /** Makes every directory wake the groups whose offsets are due to expire. */
    public void sweep(long nowMillis) {
        for (int number = 0; number < GroupSharding.DIRECTORY_COUNT; number++)
            directory(Integer.toString(number)).tell(new DirectoryCommand.SweepDue(nowMillis));
    }

    /** Makes a group check its offsets for expiry. */
    public void sweep(String group, long nowMillis) {
        coordinator(group).tell(new GroupCommand.Sweep(nowMillis));
    }

    private RecipientRef<GroupCommand> coordinator(String group) {
        return ClusterSharding.get(system).entityRefFor(GroupSharding.GROUPS, GroupSharding.entityOf(group));
    }

    private RecipientRef<DirectoryCommand> directory(String id) {
        return ClusterSharding.get(system).entityRefFor(GroupSharding.DIRECTORIES, id);
    }

    /** See {@link EntityAsks#stop}. */
    public void stop() {
        asks.stop();
    }

    /** See {@link EntityAsks#nodeLost}. */
    public void nodeLost() {
        asks.nodeLost();
    }

    @Override
    public GroupAccess onThisNode() {
        return onThisNode;
    }

    private final class OnThisNode implements GroupAccess {
        @Override
        public <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command) {
            return ask(group, answerWithin, command);
        }

        @Override
        public <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command) {
            return asks.askOnThisNode(
                    () -> coordinator(group), atMost, command, GroupCommand.Locate::new, GroupReply.Located.class);
        }

        @Override
        public void tell(String group, GroupCommand command) {
            GroupLink.this.tell(
                    group, new GroupCommand.Locate(new LocalRequest(command, () -> true), system.ignoreRef()));
        }

        @Override
        public CompletionStage<List<GroupListing>> list() {
            return GroupLink.this.list();
        }

        @Override
        public CompletionStage<List<GroupListing>> listHere() {
            return GroupLink.this.listHere();
        }
    }
}

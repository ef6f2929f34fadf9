package akkord.protocol.services.consume;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupReply.OffsetsFetched;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member whose partition another one has read in a transaction that has not ended yet. The group is the test. */
@Execution(ExecutionMode.CONCURRENT)
class OpenTransactionTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<String> asked = kit.createTestProbe();
    private final ShareBench cluster = new ShareBench();
    private final ActorRef<MemberMessage> member = kit.spawn(ConsumeMember.create(
            new ConsumeContext(
                    new Group(),
                    cluster,
                    group -> GroupStarts.parse("earliest", 0),
                    group -> true,
                    cluster,
                    cluster,
                    new ConsumeSettings(
                            Duration.ofMillis(30), PATIENCE, PATIENCE, Duration.ofMillis(10), 500, 5000, PATIENCE)),
            new MemoryBudget(new MemoryLimits(1 << 20, 1 << 20, 1, 1), Runnable::run, () -> 0)));
    private volatile OffsetsFetched committed = new OffsetsFetched(null, List.of(at(5)), List.of(at(9)));
    private volatile Refusal beatRefusal;

    private final class Group implements GroupAccess {
        @Override
        @SuppressWarnings("unchecked") // each command has one kind of answer
        public <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command) {
            GroupCommand sent = command.apply(TestInbox.<R>create().getRef());
            asked.getRef().tell(sent.getClass().getSimpleName());
            return CompletableFuture.completedFuture((R) reply(sent));
        }

        private GroupReply reply(GroupCommand sent) {
            if (sent instanceof GroupCommand.Join)
                return new GroupReply.Joined(null, 1, "m", "consumer", "range", "another", false, List.of());
            if (sent instanceof GroupCommand.Sync)
                return new GroupReply.Synced(null, "consumer", "range", ConsumerBytes.assignment(List.of(PARTITION)));
            if (sent instanceof GroupCommand.FetchOffsets fetch) {
                assertThat(fetch.request().stable()).isTrue();
                return committed;
            }
            Refusal why = beatRefusal;
            beatRefusal = null;
            return new GroupReply.HeartbeatSeen(why);
        }

        @Override
        public <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command) {
            return ask(group, command);
        }

        @Override
        public void tell(String group, GroupCommand command) {}

        @Override
        public CompletionStage<List<GroupListing>> list() {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<List<GroupListing>> listHere() {
            return list();
        }
    }

    private KnownOffset at(long offset) {
        return new KnownOffset(
                PARTITION, cluster.image().topic("t").orElseThrow().id(), offset, 0, "");
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void itBeginsBehindTheTransactionAndIsAMemberUntilThen() throws Exception {
        member.tell(new MemberMessage.ClientRequest(
                ConsumeRequest.newBuilder()
                        .setJoin(JoinConsumers.newBuilder().setGroup("g").addTopics("t"))
                        .build(),
                new CompletableFuture<Done>()));
        CompletableFuture<Optional<ConsumeResponse>> told = new CompletableFuture<>();
        member.tell(new MemberMessage.Demand(told));
        awaitAsked("FetchOffsets", 3);
        awaitAsked("Heartbeat", 3);
        assertThat(told).isNotDone();

        beatRefusal = new Refusal(ErrorCode.REBALANCE_IN_PROGRESS, "somebody has joined");
        awaitAsked("Join", 1);
        awaitAsked("FetchOffsets", 1);
        assertThat(told).as("it has nothing to give up").isNotDone();

        committed = new OffsetsFetched(null, List.of(at(9)));
        Assigned assigned =
                told.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).orElseThrow().getAssigned();
        assertThat(assigned.getPartitions(0).getOffset()).isEqualTo(9);
    }

    private void awaitAsked(String command, int times) {
        for (int i = 0; i < times; i++)
            asked.fishForMessage(
                    PATIENCE,
                    each -> each.equals(command) ? FishingOutcomes.complete() : FishingOutcomes.continueAndIgnore());
    }
}

package akkord.sharding.group;

import static akkord.sharding.group.Members.ASK_AGAIN;
import static akkord.sharding.group.Members.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Dropped;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akkord.protocol.group.GroupCommand.Locate;
import akkord.protocol.group.GroupReply.Located;
import akkord.sharding.ask.Asks;
import akkord.sharding.ask.DroppedRequests;
import akkord.sharding.ask.LargeMessages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests to sharded entities whose timeout never comes, while Akka moves their shards. */
class MovingShardsTest {

    private static final Duration NEVER = Duration.ofHours(1);
    private static final int GROUPS = 8;

    private final Members members = new Members();
    private final Map<String, Integer> homes = new ConcurrentHashMap<>();
    private volatile boolean isAsking = true;

    @AfterEach
    void stop() {
        isAsking = false;
        members.close();
    }

    @Test
    void noRequestIsLeftWaitingWhenShardsMoveToANewMember() {
        GroupLink first = start(0);
        List<CompletableFuture<Void>> askers = IntStream.range(0, GROUPS)
                .mapToObj(number -> keepAsking(first, "group-" + number, new CompletableFuture<>()))
                .toList();
        TestProbe<?> probe = TestProbe.create(members.systems.get(0));
        probe.awaitAssert(PATIENCE, ASK_AGAIN, () -> assertThat(homes).hasSize(GROUPS));

        start(1);

        probe.awaitAssert(PATIENCE, ASK_AGAIN, () -> assertThat(homes.values())
                .filteredOn(node -> node == 1)
                .hasSize(GROUPS / 2));
        isAsking = false;
        assertThat(askers).allSatisfy(asker -> assertThat(asker).succeedsWithin(PATIENCE));
    }

    @Test
    void anAskerOnAnotherMemberLearnsOfTheDropAndAnActorDoesNot() {
        ActorSystem<?> asking = members.start();
        ActorSystem<?> dropping = members.start();
        DroppedRequests.start(dropping);
        TestProbe<Object> actor = TestProbe.create(asking);
        TestProbe<Locate> shard = TestProbe.create(asking);
        CompletableFuture<Located> ask = Asks.<Locate, Located>ask(asking, shard.ref(), NEVER, Locate::of);

        for (ActorRef<Located> replyTo :
                List.of(actor.ref().<Located>narrow(), shard.receiveMessage().replyTo())) {
            ActorRef<Located> remote = ActorRefResolver.get(dropping)
                    .resolveActorRef(ActorRefResolver.get(asking).toSerializationFormat(replyTo));
            dropping.deadLetters()
                    .tell(new Dropped(new ShardingEnvelope<>("g", Locate.of(remote)), "moved", null, null));
        }

        assertThat(ask)
                .failsWithin(PATIENCE)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(TimeoutException.class);
        actor.ref().tell("first");
        actor.expectMessage(PATIENCE, "first");
    }

    private GroupLink start(int node) {
        ActorSystem<?> system = members.start("akka.cluster.sharding.rebalance-interval = 200 ms");
        DroppedRequests.start(system);
        FirstUse regions = new FirstUse(() ->
                GroupSharding.start(system, (group, passivate) -> Members.coordinator(node), id -> Behaviors.ignore()));
        regions.begin().toCompletableFuture().join();
        return new GroupLink(system, NEVER, regions, new LargeMessages(system, "large", () -> false));
    }

    private CompletableFuture<Void> keepAsking(GroupLink link, String group, CompletableFuture<Void> ended) {
        link.<Located>ask(group, Locate::of)
                .whenCompleteAsync(
                        (located, failure) -> {
                            if (failure == null) homes.put(group, located.node());
                            if (isAsking) keepAsking(link, group, ended);
                            else ended.complete(null);
                        },
                        members.systems.get(0).executionContext());
        return ended;
    }
}

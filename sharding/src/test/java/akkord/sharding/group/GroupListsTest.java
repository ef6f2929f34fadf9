package akkord.sharding.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.DirectoryCommand.Groups;
import akkord.protocol.group.DirectoryCommand.ListGroups;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupCommand.Locate;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.Located;
import akkord.protocol.group.GroupType;
import akkord.sharding.ask.LargeMessages;
import akkord.sharding.settings.ConfigLayers;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two members of a cluster, with real shards and groups that know only where they are. */
class GroupListsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ASK_AGAIN = Duration.ofMillis(100);
    private static final List<String> GROUPS =
            IntStream.range(0, 40).mapToObj(i -> "group-" + i).toList();

    private final List<ActorSystem<?>> systems = new ArrayList<>();
    private final List<GroupLink> links = new ArrayList<>();

    private void start(int node) {
        ActorSystem<?> system = ActorSystem.create(
                Behaviors.empty(),
                "akkord",
                ConfigFactory.parseMap(Map.of(
                                "akka.remote.artery.canonical.hostname",
                                "127.0.0.1",
                                "akka.remote.artery.canonical.port",
                                0,
                                "akka.coordinated-shutdown.run-by-actor-system-terminate",
                                "off",
                                "akka.cluster.roles",
                                List.of("controller")))
                        .withFallback(ConfigLayers.load(null, List.of(), new Properties())
                                .effective()));
        systems.add(system);
        Cluster cluster = Cluster.get(system);
        cluster.manager()
                .tell(Join.create(Cluster.get(systems.get(0)).selfMember().address()));
        TestProbe.create(system).awaitAssert(PATIENCE, ASK_AGAIN, () -> assertThat(
                        cluster.selfMember().status())
                .isEqualTo(MemberStatus.up()));
        FirstUse regions = new FirstUse(
                () -> GroupSharding.start(system, (group, passivate) -> coordinator(node), GroupListsTest::directory));
        links.add(new GroupLink(system, PATIENCE, regions, new LargeMessages(system, "large", () -> false)));
        regions.begin().toCompletableFuture().join();
    }

    private static Behavior<GroupCommand> coordinator(int node) {
        return Behaviors.receive(GroupCommand.class)
                .onMessage(Locate.class, locate -> {
                    locate.replyTo().tell(new Located(node));
                    return Behaviors.same();
                })
                .onMessageEquals(GroupCommand.Stop.STOP, Behaviors::stopped)
                .build();
    }

    private static Behavior<DirectoryCommand> directory(String id) {
        return Behaviors.receive(DirectoryCommand.class)
                .onMessage(ListGroups.class, list -> {
                    list.replyTo()
                            .tell(new Groups(
                                    GROUPS.stream()
                                            .filter(group -> GroupSharding.directoryOf(group)
                                                    .equals(id))
                                            .map(group ->
                                                    new GroupListing(group, "", GroupPhase.EMPTY, GroupType.CLASSIC))
                                            .toList(),
                                    false));
                    return Behaviors.same();
                })
                .onMessageEquals(DirectoryCommand.Stop.STOP, Behaviors::stopped)
                .build();
    }

    @AfterEach
    void stop() throws Exception {
        for (ActorSystem<?> system : systems) system.terminate();
        for (ActorSystem<?> system : systems)
            system.getWhenTerminated().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void eachGroupIsListedOnceByTheNodeThatCoordinatesIt() {
        start(0);
        start(1);
        TestProbe.create(systems.get(0)).awaitAssert(PATIENCE, ASK_AGAIN, () -> {
            List<String> all = new ArrayList<>(listedBy(0));
            all.addAll(listedBy(1));
            return assertThat(all).as("nobody has asked for any of them").containsExactlyInAnyOrderElementsOf(GROUPS);
        });
        List<List<String>> coordinated = List.of(new ArrayList<>(), new ArrayList<>());
        for (String group : GROUPS)
            coordinated
                    .get(links.get(0)
                            .<Located>ask(group, Locate::of)
                            .toCompletableFuture()
                            .join()
                            .node())
                    .add(group);
        assertThat(coordinated).allSatisfy(some -> assertThat(some).isNotEmpty());
        for (int node = 0; node < 2; node++)
            assertThat(listedBy(node)).containsExactlyInAnyOrderElementsOf(coordinated.get(node));
        assertThat(links.get(0).list().toCompletableFuture().join()).hasSameSizeAs(GROUPS);
    }

    private List<String> listedBy(int node) {
        return links.get(node).listHere().toCompletableFuture().join().stream()
                .map(GroupListing::group)
                .toList();
    }
}

package akkord.sharding.group;

import static akkord.sharding.group.Members.ASK_AGAIN;
import static akkord.sharding.group.Members.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.DirectoryCommand.Groups;
import akkord.protocol.group.DirectoryCommand.ListGroups;
import akkord.protocol.group.GroupCommand.Locate;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply.Located;
import akkord.protocol.group.GroupType;
import akkord.sharding.ask.LargeMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two members of a cluster, with real shards and groups that know only where they are. */
class GroupListsTest {

    private static final List<String> GROUPS =
            IntStream.range(0, 40).mapToObj(i -> "group-" + i).toList();

    private final Members members = new Members();
    private final List<GroupLink> links = new ArrayList<>();

    private void start(int node) {
        ActorSystem<?> system = members.start();
        FirstUse regions = new FirstUse(() -> GroupSharding.start(
                system, (group, passivate) -> Members.coordinator(node), GroupListsTest::directory));
        links.add(new GroupLink(system, PATIENCE, regions, new LargeMessages(system, "large", () -> false)));
        regions.begin().toCompletableFuture().join();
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
    void stop() {
        members.close();
    }

    @Test
    void eachGroupIsListedOnceByTheNodeThatCoordinatesIt() {
        start(0);
        start(1);
        TestProbe.create(members.systems.get(0)).awaitAssert(PATIENCE, ASK_AGAIN, () -> {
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

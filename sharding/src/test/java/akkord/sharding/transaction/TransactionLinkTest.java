package akkord.sharding.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akkord.actors.transaction.TransactionContext;
import akkord.actors.transaction.TransactionCoordinator;
import akkord.actors.transaction.TransactionDirectory;
import akkord.actors.transaction.TransactionSettings;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.DeletedTopics;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.event.ClusterEvent;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupReply;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import akkord.protocol.transaction.TransactionRequest;
import akkord.sharding.group.FirstUse;
import akkord.sharding.settings.ConfigLayers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real coordinators behind real shards, on the only member of a cluster; partitions, groups and the controller are played. */
class TransactionLinkTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration ASK_AGAIN = Duration.ofMillis(100);
    private static final int NODE = 1;
    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final TopicIdPartition HERE = new TopicIdPartition(TOPIC, 0);
    private static final TopicIdPartition DELETED = new TopicIdPartition(new TopicId(3, 4), 5);

    @TempDir
    static Path folder;

    private static final AtomicLong producerIds = new AtomicLong(10);
    private static final List<TransactionMarker> written = new CopyOnWriteArrayList<>();
    private static final AtomicInteger refusals = new AtomicInteger();
    private static ActorSystem<?> system;
    private static TransactionLink link;

    @BeforeAll
    static void start() {
        Config config = ConfigFactory.parseMap(Map.of(
                        "akka.remote.artery.canonical.hostname", "127.0.0.1",
                        "akka.remote.artery.canonical.port", 0,
                        "akka.coordinated-shutdown.run-by-actor-system-terminate", "off",
                        "akka.persistence.journal.plugin", "akka.persistence.journal.inmem",
                        "akka.persistence.snapshot-store.plugin", "akka.persistence.snapshot-store.local",
                        "akka.persistence.snapshot-store.local.dir", folder.toString(),
                        "akka.cluster.roles", List.of("controller")))
                .withFallback(
                        ConfigLayers.load(null, List.of(), new Properties()).effective());
        system = ActorSystem.create(Behaviors.empty(), "akkord", config);
        Cluster cluster = Cluster.get(system);
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        TestProbe.create(system).awaitAssert(PATIENCE, ASK_AGAIN, () -> {
            assertThat(cluster.selfMember().status()).isEqualTo(MemberStatus.up());
            return null;
        });
        TransactionSettings settings = TransactionSettings.from(config.getConfig("akkord.transaction"));
        MarkerSender markers = new MarkerSender(
                system,
                NODE,
                new MarkerWriter(new OnePartition(partition()), metadata()),
                new MarkerSender.Dependencies(metadata(), node -> Optional.empty(), new Groups(), new Controller()),
                PATIENCE);
        FirstUse regions = new FirstUse(() -> TransactionSharding.start(
                system,
                (id, passivate) -> TransactionCoordinator.create(
                        new TransactionContext(
                                NODE,
                                settings.limits(BrokerSettings.DEFAULTS),
                                settings,
                                new NoEvents(),
                                System::currentTimeMillis,
                                () -> CompletableFuture.completedFuture(producerIds.getAndIncrement()),
                                markers,
                                link::tellDirectory,
                                any -> {},
                                any -> {}),
                        id,
                        passivate),
                id -> TransactionDirectory.create(id, settings, any -> {})));
        link = new TransactionLink(system, PATIENCE, regions);
    }

    /** Refuses each marker once, as one whose leader has moved. */
    private static ActorRef<PartitionCommand> partition() {
        return system.systemActorOf(
                Behaviors.receive(PartitionCommand.class)
                        .onMessage(EndTransaction.class, end -> {
                            boolean isRefused = refusals.getAndIncrement() % 2 == 0;
                            if (!isRefused) written.add(end.marker());
                            end.replyTo()
                                    .send(new TransactionEnded(
                                            isRefused ? new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "moved") : null));
                            return Behaviors.same();
                        })
                        .build(),
                "partition",
                Props.empty());
    }

    private static MetadataCache metadata() {
        NodeImage node = new NodeImage(NODE, "i", "127.0.0.1", 1, 2, 3, null, "v", NodeStatus.UP);
        PartitionImage partition = new PartitionImage(NODE, 0, 0, List.of(NODE), List.of(NODE));
        TopicImage topic = new TopicImage("t", TOPIC, false, Map.of(), List.of(partition));
        MetadataImage image = MetadataImage.of(1, "c", NODE, Map.of(NODE, node), Map.of("t", topic), Map.of());
        return new MetadataCache() {
            @Override
            public MetadataImage image() {
                return image;
            }

            @Override
            public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
                return CompletableFuture.completedFuture(image);
            }
        };
    }

    private record OnePartition(ActorRef<PartitionCommand> actor) implements LocalPartitions, LocalPartition {

        @Override
        public LocalPartition find(TopicPartition partition) {
            return partition.equals(new TopicPartition("t", 0)) ? this : null;
        }

        @Override
        public Collection<LocalPartition> all() {
            return List.of(this);
        }

        @Override
        public PartitionView view() {
            return new PartitionView(
                    new TopicPartition("t", 0), TOPIC, PartitionView.Role.LEADER, NODE, 0, null, 0, 0, 0, 0, null);
        }
    }

    private static final class Groups implements GroupAccess {

        @Override
        @SuppressWarnings("unchecked")
        public <R> CompletionStage<R> ask(String group, Duration atMost, Function<ActorRef<R>, GroupCommand> command) {
            return (CompletionStage<R>) CompletableFuture.completedFuture(new GroupReply.TransactionEnded(null));
        }

        @Override
        public <R> CompletionStage<R> ask(String group, Function<ActorRef<R>, GroupCommand> command) {
            return ask(group, PATIENCE, command);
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

    private static final class Controller implements ControllerAccess {

        @Override
        @SuppressWarnings("unchecked")
        public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
            FindDeletedTopics asked = (FindDeletedTopics) command.apply(system.ignoreRef());
            return (CompletionStage<R>) CompletableFuture.completedFuture(
                    new DeletedTopics(asked.haveExisted() ? asked.topics() : List.of()));
        }
    }

    private static final class NoEvents implements ClusterEvents {

        @Override
        public void tell(String kind, String message, Map<String, String> details) {}

        @Override
        public akka.stream.javadsl.Source<ClusterEvent, akka.NotUsed> watch(int last) {
            return akka.stream.javadsl.Source.empty();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void theEndReachesPartitionsGroupsAndNobodyOfWhomATopicWasDeleted() {
        ProducerGiven producer = init("whole");
        TransactionRequest.AddPartitions add = new TransactionRequest.AddPartitions(
                producer.producerId(), producer.epoch(), List.of(HERE, DELETED), false);
        assertThat(this.<Joined>ask("whole", to -> new TransactionCommand.AddPartitions(add, to))
                        .why())
                .isNull();
        TransactionRequest.AddGroup addGroup =
                new TransactionRequest.AddGroup(producer.producerId(), producer.epoch(), "g", false);
        this.<Joined>ask("whole", to -> new TransactionCommand.AddGroup(addGroup, to));
        TransactionRequest.End end = new TransactionRequest.End(producer.producerId(), producer.epoch(), true, true);
        assertThat(this.<Ended>ask("whole", to -> new TransactionCommand.End(end, to))
                        .why())
                .isNull();
        TestProbe.create(system).awaitAssert(PATIENCE, ASK_AGAIN, () -> assertThat(
                        this.<Described>ask("whole", TransactionCommand.Describe::new)
                                .phase())
                .isEqualTo(TransactionPhase.COMPLETE_COMMIT));
        assertThat(written).containsExactly(new TransactionMarker(producer.producerId(), (short) 1, 0, true));
    }

    @Test
    void eachTransactionalIdIsListedWithWhatItDoes() {
        ProducerGiven producer = init("listed");
        TransactionListing listed = new TransactionListing("listed", TransactionPhase.EMPTY, producer.producerId(), -1);
        assertThat(join(link.list())).contains(listed);
        assertThat(join(link.listHere())).contains(listed);
    }

    @Test
    void aTransactionalIdIsAnythingOfSomeLength() {
        assertThat(init("\u0000/%$ \ud83d\ude00").why()).isNull();
        assertThat(init("x".repeat(4_096)).why()).isNull();
        assertThatThrownBy(() -> init("x".repeat(4_097)))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(ErrorCode.INVALID_REQUEST));
    }

    private ProducerGiven init(String id) {
        return ask(
                id,
                to -> new TransactionCommand.InitProducer(
                        new TransactionRequest.InitProducer(60_000, -1, (short) -1), to));
    }

    private <R> R ask(String id, Function<ActorRef<R>, TransactionCommand> command) {
        return join(link.ask(id, command));
    }

    private static <R> R join(CompletionStage<R> answer) {
        try {
            return answer.toCompletableFuture()
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RefusedException refused) throw refused;
            throw failed;
        }
    }
}

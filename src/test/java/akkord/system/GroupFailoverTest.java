package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The nodes of groups' coordinators die, in a cluster of three that each test finds whole: in the middle of a rebalance, in the
 * middle of commits, and between giving records up and writing their dead letters. Each node has a rack of its own.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupFailoverTest {

    private static final String TOPIC = "committed";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String READ_TOPIC = "read";
    private static final String NEAR_TOPIC = "near";
    private static final int PARTITIONS = 6;
    private static final int RECORDS_OF_EACH = 100;
    private static final int COMMITS_BETWEEN_KILLS = 25;
    private static final int SHARED_RECORDS = 100;
    private static final long PATIENCE_SECONDS = 180;
    private static final long WRITER_PAUSE_NANOS = 2_000_000;
    private static final int READ_MORE_OF_EACH = 50;
    private static final int NAMES_MAX = 100;

    /** Sessions of members of the consumer protocol are short, and so are the pauses between copies of dead letters: both are waited for. */
    private static final String[] SETTINGS = {
        "-Dbroker.group.initial.rebalance.delay.ms=0",
        "-Dbroker.group.consumer.session.timeout.ms=15000",
        "-Dbroker.group.consumer.min.session.timeout.ms=15000",
        "-Dbroker.group.consumer.heartbeat.interval.ms=2000",
        "-Dbroker.group.consumer.min.heartbeat.interval.ms=2000",
        "-Dakkord.share.dead-letters.retry-max=2s",
        // the coordinator of a group without members is still loaded when its node is paused
        "-Dakkord.group.passivate-after-request=1m"
    };

    private static final String MORTAL = "reader-c";
    /** Its connection is closed by that, unless its coordinator moves just then: then its session is waited for. */
    private static final String SESSION_OVER = "member " + MORTAL + "@\\S+ was not heard of for "
            + "(([3-9]|\\d\\d)\\d{3} ms after its connection was closed|(1[5-9]|[2-9]\\d)\\d{3} ms)";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path folder;

    private static RunningCluster cluster;
    private static Admin admin;
    private static GivenUpRecords givenUp;

    /** Since the records were given up. */
    private static final Set<RunningNode> KILLED = new HashSet<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = RunningCluster.onRacks(folder, 3, SETTINGS);
        admin = Admin.create(Map.of("bootstrap.servers", servers()));
        givenUp = new GivenUpRecords(admin, servers());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void startWhoHasEnded() {
        for (RunningNode node : cluster.others()) if (!node.isAlive()) node.restart();
        for (RunningNode node : cluster.others())
            RunningCluster.await("all three", () -> RunningCluster.upAt(node) == 3, node);
    }

    private static void kill(RunningNode node) {
        node.kill9();
        KILLED.add(node);
    }

    @Test
    @Order(1)
    void membersOfTheConsumerProtocolAreGivenWhatIsOnTheirRack() throws Exception {
        create(new NewTopic(NEAR_TOPIC, PARTITIONS, (short) 1));
        Map<String, Set<Integer>> near = partitionsOnRacks();
        assertThat(near.values())
                .as("spread over the racks")
                .hasSize(3)
                .allMatch(some -> some.size() == PARTITIONS / 3);
        try (MembersOnRacks members = new MembersOnRacks(servers(), NEAR_TOPIC, near.keySet())) {
            RunningCluster.await("what is near, for each", () -> members.poll().equals(near), cluster.node(1));
            assertThat(described(NEAR_TOPIC).members())
                    .map(member -> member.rackId().orElse("none"))
                    .containsExactlyInAnyOrderElementsOf(near.keySet());
        }
    }

    @Test
    @Order(0)
    void lateRequestsAtOtherNodesChangeNothing() throws Exception {
        create(new NewTopic("late", 1, (short) 3));
        LateRequests late = new LateRequests(cluster, "late");
        late.onlyTheGroupsNodeChangesIt();
        late.onlyTheTransactionsNodeEndsIt();
        late.grpcRefusesThemByTheirNumbers();
        late.grpcRefusesThemByWhatTheirClientHadSeen();
    }

    @Test
    @Order(5)
    void pausedCoordinatorsReturnNoStaleOffsets() throws Exception {
        create(new NewTopic("paused", 1, (short) 3));
        new LateRequests(cluster, "paused").aPausedCoordinatorReturnsNoStaleOffset();
    }

    private static Map<String, Set<Integer>> partitionsOnRacks() throws Exception {
        Map<String, Set<Integer>> near = new TreeMap<>();
        admin.describeTopics(List.of(NEAR_TOPIC))
                .allTopicNames()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .get(NEAR_TOPIC)
                .partitions()
                .forEach(partition -> near.computeIfAbsent(
                                partition.replicas().get(0).rack(), rack -> new TreeSet<>())
                        .add(partition.partition()));
        return near;
    }

    /** A member has come, and the others have not yet given up what it is to have. */
    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Order(2)
    void aRebalanceWhoseCoordinatorDiesIsFinishedByAnother(String protocol) throws Exception {
        String topic = "shared-out-" + protocol;
        create(new NewTopic(topic, PARTITIONS, (short) 3));
        produce(topic);
        try (RebalancingGroup group = new RebalancingGroup(servers(), protocol, topic, PARTITIONS)) {
            group.add("one");
            group.add("two");
            RunningCluster.await("a half for each", () -> group.isShared(3), cluster.node(1));

            RunningNode coordinator = coordinator(group.name);
            group.hold();
            group.add("late");
            RunningCluster.awaitTold(coordinator, "group " + group.name + " rebalances: member late@");
            kill(coordinator);
            assertThat(group.ownedBy("late")).as("the rebalance was not over").isEmpty();
            group.letGo();

            produce(topic);
            RunningNode other = cluster.others(coordinator).get(0);
            RunningCluster.await("a third for each", () -> group.isShared(2), other);
            RunningCluster.await("all is read and committed", () -> group.isDone(2 * RECORDS_OF_EACH), other);
            assertThat(group.faults()).isEmpty();
            assertThat(kept(group.name)).isEqualTo(group.committed());
        }
    }

    private static void produce(String topic) {
        try (KafkaProducer<byte[], String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers()), new ByteArraySerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS_OF_EACH; i++)
                for (int partition = 0; partition < PARTITIONS; partition++)
                    producer.send(new ProducerRecord<>(topic, partition, null, "record"));
        }
    }

    /**
     * Of a group of either protocol whose one member does nothing but commit, and of one of the consumer protocol whose members
     * read what is being written; then one of these is killed. The killed node also leads what a share group is in the middle of.
     */
    @Test
    @Order(3)
    void noAcknowledgedCommitIsLostWhenItsCoordinatorDiesAndReadersGoOn() throws Exception {
        create(new NewTopic(TOPIC, 1, (short) 3));
        create(new NewTopic(READ_TOPIC, PARTITIONS, (short) 3));
        Promises promises = new Promises();
        try (PromiseWriter writer = writer(promises);
                ReadingGroup readers =
                        new ReadingGroup(servers(), READ_TOPIC, PARTITIONS, MORTAL, "reader-a", "reader-b")) {
            RunningCluster.await("a third for each", () -> areShared(readers, 2), cluster.node(1));
            try (CommittingMember classic = member("classic", nameBeside(readers));
                    CommittingMember consumer = member("consumer", "survivors-consumer")) {
                outliveCoordinators(readers, classic, consumer);
            }
            writer.end();
            RunningCluster.await("all is read", () -> readers.hasRead(promises), cluster.node(1));
            assertThat(readers.faults(promises)).isEmpty();
            // The members still commit, so the acknowledged offsets must be the earlier snapshot.
            Map<Integer, Long> acknowledged = readers.acknowledged();
            Map<Integer, Long> kept = kept(readers.name);
            acknowledged.forEach((partition, next) -> assertThat(kept.get(partition))
                    .as("what is kept of partition %s", partition)
                    .isGreaterThanOrEqualTo(next));
        }
    }

    private static CommittingMember member(String protocol, String group) {
        return new CommittingMember(servers(), protocol, group, PARTITION);
    }

    private static void outliveCoordinators(ReadingGroup readers, CommittingMember classic, CommittingMember consumer)
            throws Exception {
        for (CommittingMember member : List.of(classic, consumer))
            RunningCluster.await("an assignment", member::isAssigned, cluster.node(1));
        commitBoth(classic, consumer);
        int epoch = epoch(consumer.group);
        List<String> toOutlive = new ArrayList<>(List.of(readers.name, classic.group));
        while (!toOutlive.isEmpty()) {
            RunningNode coordinator = coordinator(toOutlive.get(0));
            for (String group : List.copyOf(toOutlive)) if (coordinator(group) == coordinator) toOutlive.remove(group);
            outliveDeath(coordinator, readers, classic, consumer);
        }

        coordinator(consumer.group).stop();
        commitBoth(classic, consumer);
        assertThat(epoch(consumer.group)).as("nobody had to join again").isEqualTo(epoch);
        for (CommittingMember member : List.of(classic, consumer)) {
            assertThat(kept(member.group)).isEqualTo(Map.of(0, member.acknowledged()));
            System.out.println(member);
        }
    }

    private static void outliveDeath(
            RunningNode coordinator, ReadingGroup readers, CommittingMember classic, CommittingMember consumer)
            throws Exception {
        int epoch = epoch(readers.name);
        Map<String, Set<Integer>> owned = readers.owned();
        try (SharedRecords shared = sharedOn(coordinator)) {
            kill(coordinator);
            shared.leaderHasEnded();
            commitBoth(classic, consumer);
            shared.acceptAll();
            System.out.println("share group: " + shared);
        }
        int target = readers.readOfEach() + READ_MORE_OF_EACH;
        RunningNode other = cluster.others(coordinator).get(0);
        RunningCluster.await("reading goes on", () -> readers.readOfEach() >= target, other);
        assertThat(epoch(readers.name)).as("nobody had to join again").isEqualTo(epoch);
        assertThat(readers.owned()).isEqualTo(owned);

        boolean dies = readers.isMortalAlive();
        if (dies) readers.killMortal();
        coordinator.restart();
        commitBoth(classic, consumer);
        RunningCluster.await("what it had goes to the others", () -> areShared(readers, 3), other);
        if (dies) RunningCluster.awaitTold(other, List.of(SESSION_OVER));
    }

    private static boolean areShared(ReadingGroup readers, int partitionsEach) {
        return readers.owned().values().stream().allMatch(owned -> owned.size() == partitionsEach);
    }

    private static PromiseWriter writer(Promises promises) {
        return new PromiseWriter(
                "w",
                servers(),
                READ_TOPIC,
                PARTITIONS,
                promises,
                cluster.pauseOfProducers(WRITER_PAUSE_NANOS),
                PromiseWriter.ANSWER_MILLIS_MAX);
    }

    /** Of a group that has the same coordinator, so that one death is outlived by both. */
    private static String nameBeside(ReadingGroup readers) throws Exception {
        RunningNode wanted = coordinator(readers.name);
        for (int number = 0; number < NAMES_MAX; number++) {
            String name = "survivors-classic-" + number;
            admin.alterConsumerGroupOffsets(name, Map.of(PARTITION, new OffsetAndMetadata(0)))
                    .all()
                    .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (coordinator(name) == wanted) return name;
        }
        throw new AssertionError("no group has its coordinator on node " + wanted.nodeId());
    }

    private static void commitBoth(CommittingMember classic, CommittingMember consumer) {
        classic.commit(COMMITS_BETWEEN_KILLS);
        consumer.commit(COMMITS_BETWEEN_KILLS);
    }

    /** Led by {@code leader}, in the middle of being read by a share group. */
    private static SharedRecords sharedOn(RunningNode leader) throws Exception {
        String topic = "shared-on-" + leader.nodeId() + "-" + leader.pid();
        List<Integer> replicas = new ArrayList<>(List.of(leader.nodeId()));
        cluster.others(leader).forEach(other -> replicas.add(other.nodeId()));
        create(new NewTopic(topic, Map.of(0, replicas)));
        SharedRecords shared = new SharedRecords(servers(), topic);
        shared.begin();
        shared.produce(SHARED_RECORDS);
        shared.accept(SHARED_RECORDS / 2);
        shared.haveSome();
        return shared;
    }

    /** After the other kills: the records have waited for their letters through all the deaths before. */
    @Test
    @Order(4)
    void whatWasGivenUpHasADeadLetterThoughEachNodeHasDiedBeforeItIsWritten() throws Exception {
        // each of them, so that the keeper's is among them whichever it is
        for (RunningNode node : cluster.others()) {
            if (KILLED.contains(node)) continue;
            kill(node);
            node.restart();
        }
        givenUp.awaitLetters();
    }

    private static void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static ConsumerGroupDescription described(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group))
                .describedGroups()
                .get(group)
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private static int epoch(String group) throws Exception {
        return described(group).groupEpoch().orElseThrow();
    }

    private static RunningNode coordinator(String group) throws Exception {
        return cluster.node(described(group).coordinator().id());
    }

    /** The committed offsets of a group that reads one topic, by partition. */
    private static Map<Integer, Long> kept(String group) throws Exception {
        return admin
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .entrySet()
                .stream()
                .collect(Collectors.toMap(
                        one -> one.getKey().partition(), one -> one.getValue().offset()));
    }

    private static String servers() {
        return cluster.others().stream().map(RunningNode::kafkaServer).collect(Collectors.joining(","));
    }
}

package akkord.actors.door;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is wrong with a group's requests is answered with Kafka's own errors; its member and its offsets stay as they are. */
@Tag("slow")
class BadGroupRequestsTest {

    private static final String GROUP = "steady";
    private static final String TOPIC = "read";
    private static final String TOO_LONG = "g".repeat(4_097);
    private static final int VERSION = 7;
    private static final long COMMITTED = 42;
    /** What nobody may commit here. */
    private static final long LOST = 43;

    private static final int STORM_CONNECTIONS = 4;
    private static final int STORM_OF_EACH = 2_000;

    @TempDir
    static Path data;

    private static KafkaNode node;
    private static Wire wire;

    /** The one member, which comes anew for each test under the same instance id. */
    private String member;

    private int generation;

    @BeforeAll
    static void start() throws Exception {
        node = new KafkaNode(data, Map.of("group.initial.rebalance.delay.ms", "0"));
        wire = new Wire(node.door().port());
        wire.send(ApiKeys.CREATE_TOPICS, 5, 1, SampleRequests.createTopics(TOPIC, 1, (short) 1))
                .receive();
    }

    @AfterAll
    static void stop() throws Exception {
        wire.close();
        node.close();
    }

    @BeforeEach
    void joinAndCommit() throws IOException {
        JoinGroupResponseData joined = join(GROUP);
        member = joined.memberId();
        generation = joined.generationId();
        SyncGroupRequestData sync = new SyncGroupRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setGenerationId(generation)
                .setAssignments(List.of(new SyncGroupRequestData.SyncGroupRequestAssignment()
                        .setMemberId(member)
                        .setAssignment(new byte[] {1})));
        SyncGroupResponseData synced = wire.send(ApiKeys.SYNC_GROUP, 3, 1, sync)
                .receive()
                .read(ApiKeys.SYNC_GROUP, 3, new SyncGroupResponseData());
        assertThat(Errors.forCode(synced.errorCode())).isEqualTo(Errors.NONE);
        assertThat(commit(GROUP, member, generation, TOPIC, COMMITTED, "")).isEqualTo(Errors.NONE);
    }

    @AfterEach
    void allIsAsItWas() throws IOException {
        assertThat(heartbeat(member, generation)).isEqualTo(Errors.NONE);
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroupId(GROUP)
                .setRequireStable(true)
                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopic()
                        .setName(TOPIC)
                        .setPartitionIndexes(List.of(0))));
        OffsetFetchResponseData kept = wire.send(ApiKeys.OFFSET_FETCH, 7, 1, request)
                .receive()
                .read(ApiKeys.OFFSET_FETCH, 7, new OffsetFetchResponseData());
        assertThat(kept.topics().get(0).partitions().get(0).committedOffset()).isEqualTo(COMMITTED);
    }

    @Test
    void aGroupsNameHasALength() throws IOException {
        assertThat(Errors.forCode(join(TOO_LONG).errorCode())).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(commit(TOO_LONG, "", -1, TOPIC, LOST, "")).isEqualTo(Errors.INVALID_GROUP_ID);
    }

    @Test
    void strangersAndMembersOfOtherGenerationsAreRefused() throws IOException {
        assertThat(heartbeat("stranger", generation)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(commit(GROUP, "stranger", generation, TOPIC, LOST, "")).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(heartbeat(member, generation - 1)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(commit(GROUP, member, generation + 1, TOPIC, LOST, "")).isEqualTo(Errors.ILLEGAL_GENERATION);
    }

    @Test
    void whoseInstanceIdAnotherProcessHasTakenIsFenced() throws IOException {
        String former = member;
        JoinGroupResponseData again = join(GROUP);
        member = again.memberId();
        generation = again.generationId();

        HeartbeatRequestData beat = new HeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(former)
                .setGroupInstanceId("place")
                .setGenerationId(generation);
        assertThat(heartbeat(beat)).isEqualTo(Errors.FENCED_INSTANCE_ID);
    }

    @Test
    void whatCannotBeCommittedIsRefusedByItself() throws IOException {
        assertThat(commit(GROUP, member, generation, TOPIC, LOST, "n".repeat(4_097)))
                .isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
        assertThat(commit(GROUP, member, generation, "nowhere", LOST, "")).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /** Nobody is kept waiting by a member that beats without a pause, and each of its heartbeats is answered. */
    @Test
    void aStormOfHeartbeatsDisturbsNobody() throws Exception {
        List<Thread> senders = new ArrayList<>();
        List<Wire> storm = new ArrayList<>();
        HeartbeatRequestData beat =
                new HeartbeatRequestData().setGroupId(GROUP).setMemberId(member).setGenerationId(generation);
        for (int i = 0; i < STORM_CONNECTIONS; i++) {
            Wire stormy = new Wire(node.door().port());
            storm.add(stormy);
            Thread sender = new Thread(() -> {
                for (int beats = 0; beats < STORM_OF_EACH; beats++) stormy.trySend(ApiKeys.HEARTBEAT, 3, beats, beat);
            });
            sender.start();
            senders.add(sender);
        }
        assertThat(commit(GROUP, member, generation, TOPIC, COMMITTED, "")).isEqualTo(Errors.NONE);
        for (Wire stormy : storm) {
            for (int beats = 0; beats < STORM_OF_EACH; beats++) {
                Wire.Answer answer = stormy.receive();
                assertThat(answer.correlationId()).isEqualTo(beats);
                assertThat(Errors.forCode(answer.read(ApiKeys.HEARTBEAT, 3, new HeartbeatResponseData())
                                .errorCode()))
                        .isEqualTo(Errors.NONE);
            }
        }
        for (Thread sender : senders) sender.join();
        for (Wire stormy : storm) stormy.close();
    }

    private static JoinGroupResponseData join(String group) throws IOException {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId("place")
                .setSessionTimeoutMs(30_000)
                .setRebalanceTimeoutMs(30_000)
                .setProtocolType("consumer");
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(new byte[] {0, 0}));
        return wire.send(ApiKeys.JOIN_GROUP, VERSION, 1, request)
                .receive()
                .read(ApiKeys.JOIN_GROUP, VERSION, new JoinGroupResponseData());
    }

    private static Errors heartbeat(String member, int generation) throws IOException {
        return heartbeat(
                new HeartbeatRequestData().setGroupId(GROUP).setMemberId(member).setGenerationId(generation));
    }

    private static Errors heartbeat(HeartbeatRequestData beat) throws IOException {
        return Errors.forCode(wire.send(ApiKeys.HEARTBEAT, 3, 1, beat)
                .receive()
                .read(ApiKeys.HEARTBEAT, 3, new HeartbeatResponseData())
                .errorCode());
    }

    private static Errors commit(String group, String member, int generation, String topic, long offset, String note)
            throws IOException {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(0)
                                .setCommittedOffset(offset)
                                .setCommittedMetadata(note)))));
        OffsetCommitResponseData answer = wire.send(ApiKeys.OFFSET_COMMIT, VERSION, 1, request)
                .receive()
                .read(ApiKeys.OFFSET_COMMIT, VERSION, new OffsetCommitResponseData());
        return Errors.forCode(answer.topics().get(0).partitions().get(0).errorCode());
    }
}

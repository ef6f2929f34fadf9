package akkord.system.kafka.differential;

import static akkord.system.kafka.differential.GuardedBroker.WITHIN;
import static akkord.system.kafka.differential.GuardedBroker.errors;
import static akkord.system.kafka.differential.SampleRequests.UNSAID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.group.ConsumerBytes;
import akkord.system.Eventually;
import akkord.system.RunningNode;
import akkord.system.kafka.differential.GuardedBroker.Client;
import akkord.system.kafka.differential.GuardedBroker.Kind;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/** What clients with few rights, or none, get from a node. */
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock("the guarded node")
class RightsTest {
    private static final String HIDDEN = "hidden";
    private static final String VISIBLE = "visible";
    private static final List<String> GROUPS = List.of("classic", "consumers", "sharers", "streams");
    private static final int GROUP_SETTINGS = ConfigResource.Type.GROUP.id();
    private static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

    @TempDir
    private static Path folder;

    private static RunningNode node;
    private static GuardedBroker broker;
    private static Client mighty;
    private static SampleRequests hidden;
    private static SampleRequests visible;

    /** Groups of all kinds and a transaction use the hidden topic. */
    @BeforeAll
    static void start() throws Exception {
        node = GuardedBroker.startNode(folder.resolve("node"));
        broker = GuardedBroker.of(node);
        mighty = member().allow(ALL, TOPIC, "*").allow(ALL, CLUSTER, "");
        hidden = SampleRequests.about(HIDDEN, broker.create(HIDDEN), "classic");
        visible = SampleRequests.about(VISIBLE, broker.create(VISIBLE), "classic");
        succeeds(hidden.with(Map.of("MemberId", "")), ApiKeys.OFFSET_COMMIT, 8);
        JsonNode joined = succeeds(
                hidden.with(Map.of(
                        "MemberId",
                        "",
                        "SessionTimeoutMs",
                        600_000,
                        "ProtocolType",
                        "consumer",
                        "Metadata",
                        ConsumerBytes.subscription(List.of(HIDDEN)))),
                ApiKeys.JOIN_GROUP,
                0);
        succeeds(
                hidden.with(Map.of("MemberId", joined.get("memberId"), "GenerationId", joined.get("generationId"))),
                ApiKeys.SYNC_GROUP,
                0);
        succeeds(hidden.joining("sharers"), ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0);
        JsonNode producer = succeeds(hidden.with(Map.of("TransactionTimeoutMs", 600_000)), ApiKeys.INIT_PRODUCER_ID, 0);
        succeeds(
                hidden.with(Map.of(
                        "producerId",
                        producer.get("producerId"),
                        "V3AndBelowProducerEpoch",
                        producer.get("producerEpoch"))),
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                3);
    }

    @AfterAll
    static void stop() throws IOException {
        if (broker != null) broker.close();
        if (node != null) node.close();
    }

    @Test
    void everyKindInEveryVersionRefusesAClientWithoutRights() throws Exception {
        Client stranger = broker.client();
        SampleRequests absent = hidden.with(Map.of("topicName", "absent", "ResourceName", "absent"));
        for (Kind kind : broker.kinds()) {
            JsonNode answer = stranger.ask(hidden, kind.key(), kind.version());
            switch (kind.key()) {
                case API_VERSIONS, DESCRIBE_CLUSTER ->
                    assertThat(errors(answer)).isEmpty();
                case LIST_GROUPS, LIST_TRANSACTIONS ->
                    assertThat(stranger.ask(hidden.unfiltered(), kind.key(), kind.version())
                                    .toString())
                            .doesNotContain("classic", "payments");
                case DESCRIBE_LOG_DIRS -> assertThat(answer.get("results")).isEmpty();
                case CREATE_DELEGATION_TOKEN,
                        RENEW_DELEGATION_TOKEN,
                        EXPIRE_DELEGATION_TOKEN,
                        DESCRIBE_DELEGATION_TOKEN ->
                    assertThat(errors(answer)).containsExactly(Errors.DELEGATION_TOKEN_AUTH_DISABLED);
                default ->
                    assertThat(errors(answer))
                            .as("%s: %s", kind, answer)
                            .isNotEmpty()
                            .isEqualTo(GuardedBroker.denials(answer));
            }
            assertThat(stranger.ask(absent, kind.key(), kind.version()).toString())
                    .as("%s does not tell whether the topic exists", kind)
                    .isEqualTo(answer.toString().replace(HIDDEN, "absent"));
        }
        assertThat(mighty.ask(hidden, ApiKeys.LIST_OFFSETS, 7)
                        .findValue("offset")
                        .asLong())
                .as("the topic is there, and empty")
                .isZero();
    }

    @Test
    void noDescriptionNamesATopicThatTheClientMayNotSee() throws Exception {
        Client observer = member().allow(DESCRIBE, CLUSTER, "")
                .allow(DESCRIBE_CONFIGS, CLUSTER, "")
                .allow(ALL, TOPIC, VISIBLE);
        succeeds(hidden.joining("consumers"), ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1);
        succeeds(hidden.joining("sharers"), ApiKeys.SHARE_GROUP_HEARTBEAT, 1);
        succeeds(
                hidden.joining("streams").with(Map.of("StateChangelogTopics", UNSAID)),
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                0);
        succeeds(deadLetters("sharers", HIDDEN), ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1);

        assertThat(kindsThatNameTheTopic(observer)).isEmpty();
        assertThat(kindsThatNameTheTopic(mighty))
                .contains(
                        ApiKeys.METADATA,
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        ApiKeys.OFFSET_FETCH,
                        ApiKeys.DESCRIBE_GROUPS,
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        ApiKeys.SHARE_GROUP_DESCRIBE,
                        ApiKeys.STREAMS_GROUP_DESCRIBE,
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        ApiKeys.DESCRIBE_CONFIGS,
                        ApiKeys.LIST_CONFIG_RESOURCES);
    }

    private static Set<ApiKeys> kindsThatNameTheTopic(Client client) {
        Set<ApiKeys> naming = new HashSet<>();
        String id = broker.root.topicId(HIDDEN).toString();
        for (Kind kind : broker.kinds()) {
            if (!kind.key().name.matches(".*Describe.*|List.*|Metadata|OffsetFetch")) continue;
            for (String group : GROUPS) {
                SampleRequests all = visible.unfiltered()
                        .with(Map.of("groupId", group, "ResourceType", GROUP_SETTINGS, "ResourceName", group));
                ApiMessage answer = GuardedBroker.ask(client.peer, all, kind.key(), kind.version());
                String bytes = UTF_8.decode(MessageUtil.toByteBufferAccessor(answer, kind.version())
                                .buffer())
                        .toString();
                if (bytes.contains(HIDDEN) || answer.toString().contains(id)) naming.add(kind.key());
            }
        }
        return naming;
    }

    @Test
    void anIdIsNotTurnedIntoAName() throws Exception {
        Client client = member();
        SampleRequests byId =
                hidden.with(Map.of("Name", UNSAID, "TransactionalId", UNSAID, "groupId", "by-id", "TimeoutMs", 30_000));
        Map.of(
                        ApiKeys.METADATA,
                        12,
                        ApiKeys.DELETE_TOPICS,
                        6,
                        ApiKeys.PRODUCE,
                        13,
                        ApiKeys.FETCH,
                        17,
                        ApiKeys.OFFSET_COMMIT,
                        10,
                        ApiKeys.SHARE_FETCH,
                        1)
                .forEach((key, version) -> {
                    JsonNode answer = Peer.tree(
                            client.peer.ask(key, version.shortValue(), byId.of(key, version)), version.shortValue());
                    assertThat(errors(answer)).as(key.name).containsExactly(TOPIC_AUTHORIZATION_FAILED);
                    assertThat(answer.toString()).doesNotContain(HIDDEN);
                });
    }

    @Test
    void theAllowedPartOfARequestIsServed() throws Exception {
        Client client = member().allow(READ, TOPIC, VISIBLE);
        Map<String, Object> alone = Map.of("groupId", "partly", "MemberId", "");
        var commit = (OffsetCommitRequestData) hidden.with(alone).of(ApiKeys.OFFSET_COMMIT, 8);
        commit.topics().addAll(((OffsetCommitRequestData) visible.of(ApiKeys.OFFSET_COMMIT, 8)).topics());

        var answer = (OffsetCommitResponseData) client.peer.ask(ApiKeys.OFFSET_COMMIT, (short) 8, commit);

        assertThat(answer.topics())
                .extracting(topic -> topic.name() + " "
                        + Errors.forCode(topic.partitions().get(0).errorCode()))
                .containsExactlyInAnyOrder("visible NONE", "hidden TOPIC_AUTHORIZATION_FAILED");
        assertThat(broker.admin
                        .listConsumerGroupOffsets("partly")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .containsOnlyKeys(new TopicPartition(VISIBLE, 0));
        Eventually.holds("the audit line", WITHIN, () -> node.logTail()
                .contains("refused principal=\"User:ANONYMOUS\" host=" + client.host
                        + " request=OffsetCommit operation=READ resource=TOPIC name=\"hidden\""));
    }

    @Test
    void descriptionsSayWhatTheClientMayDo() throws Exception {
        Client client = broker.client().allow(READ, TOPIC, VISIBLE).allow(READ, GROUP, "classic");
        SampleRequests asking = visible.with(Map.of("bool", true));
        int reading = 1 << READ.code() | 1 << DESCRIBE.code();
        assertThat(client.ask(asking, ApiKeys.METADATA, 9)
                        .findValue("topicAuthorizedOperations")
                        .asInt())
                .isEqualTo(reading);
        assertThat(client.ask(asking, ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0)
                        .findValue("topicAuthorizedOperations")
                        .asInt())
                .isEqualTo(reading);
        assertThat(client.ask(asking, ApiKeys.DESCRIBE_GROUPS, 5)
                        .findValue("authorizedOperations")
                        .asInt())
                .isEqualTo(reading);
        assertThat(client.ask(asking, ApiKeys.DESCRIBE_CLUSTER, 0)
                        .findValue("clusterAuthorizedOperations")
                        .asInt())
                .isZero();
    }

    @Test
    void sessionsLoseATopicWithTheRightToReadIt() throws Exception {
        Client reader = member().allow(READ, TOPIC, VISIBLE);
        SampleRequests first = visible.with(Map.of("SessionEpoch", 0, "groupId", "queue"));
        JsonNode opened = reader.ask(first, ApiKeys.FETCH, 12);
        assertThat(errors(opened)).isEmpty();
        assertThat(errors(reader.ask(first, ApiKeys.SHARE_FETCH, 1))).isEmpty();

        reader.deny(READ, TOPIC, VISIBLE);

        SampleRequests next = first.with(Map.of(
                "SessionId", opened.get("sessionId"), "SessionEpoch", 1, "ShareSessionEpoch", 1, "Topics", UNSAID));
        assertThat(errors(reader.ask(next, ApiKeys.FETCH, 12))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(reader.ask(next, ApiKeys.SHARE_FETCH, 1))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(reader.ask(first.with(Map.of("ShareSessionEpoch", 2)), ApiKeys.SHARE_ACKNOWLEDGE, 1)))
                .containsExactly(TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aReaderThatCallsItselfAFollowerIsRefused() throws Exception {
        Client reader = broker.client().allow(ALL, TOPIC, "*");
        for (int version : List.of(4, 12, 15, 18))
            assertThat(errors(reader.ask(visible.with(Map.of("ReplicaId", 2)), ApiKeys.FETCH, version)))
                    .containsExactly(TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void anExpressionFindsOnlyWhatItsMemberMaySee() throws Exception {
        Client client = member().allow(READ, TOPIC, VISIBLE);
        SampleRequests joins =
                visible.joining("matchers").with(Map.of("SubscribedTopicNames", UNSAID, "SubscribedTopicRegex", ".*"));
        JsonNode joined = client.ask(joins, ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1);
        assertThat(joined.findValuesAsText("topicId"))
                .containsExactly(broker.root.topicId(VISIBLE).toString());

        client.deny(ALL, TOPIC, VISIBLE);

        JsonNode later = client.ask(
                joins.with(Map.of("MemberEpoch", joined.get("memberEpoch"))), ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1);
        assertThat(later.get("assignment").get("topicPartitions")).isEmpty();
    }

    @Test
    void aTopicIsMadeOnDemandOnlyForWhoMayCreateIt() throws Exception {
        Client client = broker.client().allow(WRITE, TOPIC, "wished");
        SampleRequests wish = visible.with(Map.of("topicName", "wished", "AllowAutoTopicCreation", true));
        assertThat(errors(client.ask(wish, ApiKeys.METADATA, 9))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
        assertThat(topics()).doesNotContain("wished");

        client.allow(CREATE, TOPIC, "wished").ask(wish, ApiKeys.METADATA, 9);
        assertThat(topics()).contains("wished");
    }

    @Test
    void topicsOfAStreamsGroupAreMadeOnlyForWhoMayCreateThem() throws Exception {
        Client client = member().allow(READ, TOPIC, VISIBLE).allow(READ, TOPIC, "app-changelog");
        SampleRequests joins = visible.joining("app").with(Map.of("Name", "app-changelog"));
        assertThat(client.ask(joins, ApiKeys.STREAMS_GROUP_HEARTBEAT, 0).toString())
                .contains("this needs CREATE on [app-changelog]");
        assertThat(topics()).doesNotContain("app-changelog");

        client.allow(CREATE, TOPIC, "app-changelog")
                .ask(joins.with(Map.of("groupId", "next-app")), ApiKeys.STREAMS_GROUP_HEARTBEAT, 0);
        Eventually.holds("the changelog is made", WITHIN, () -> topics().contains("app-changelog"));
    }

    @Test
    void deadLettersGoOnlyWhereWhoChoosesTheTopicMayWrite() throws Exception {
        Client client = member().allow(WRITE, TOPIC, VISIBLE).allow(WRITE, TOPIC, "dlq.new");
        for (ApiKeys key : List.of(ApiKeys.ALTER_CONFIGS, ApiKeys.INCREMENTAL_ALTER_CONFIGS))
            for (String topic : List.of(HIDDEN, "dlq.new"))
                assertThat(errors(client.ask(deadLetters("own", topic), key, 1)))
                        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
        assertThat(errors(client.ask(deadLetters("own", VISIBLE), ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1)))
                .isEmpty();
        String padded = HIDDEN + (char) 1;
        client.allow(ALL, TOPIC, padded);
        assertThat(errors(client.ask(deadLetters("own", padded), ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1)))
                .containsExactly(TOPIC_AUTHORIZATION_FAILED);
    }

    /** May do everything with groups and transactions, and nothing else. */
    private static Client member() throws Exception {
        return broker.client().allow(ALL, GROUP, "*").allow(ALL, TRANSACTIONAL_ID, "*");
    }

    private static Set<String> topics() throws Exception {
        return broker.admin.listTopics().names().get();
    }

    private static JsonNode succeeds(SampleRequests samples, ApiKeys key, int version) {
        AtomicReference<JsonNode> answer = new AtomicReference<>();
        Eventually.holds("a coordinator answers", WITHIN, () -> {
            answer.set(mighty.ask(samples, key, version));
            return errors(answer.get()).stream().noneMatch(error -> error.exception() instanceof RetriableException);
        });
        assertThat(errors(answer.get())).as("%s: %s", key, answer).isEmpty();
        return answer.get();
    }

    private static SampleRequests deadLetters(String group, String topic) {
        return visible.with(
                Map.of("ResourceType", GROUP_SETTINGS, "ResourceName", group, "Name", DEAD_LETTERS, "Value", topic));
    }
}

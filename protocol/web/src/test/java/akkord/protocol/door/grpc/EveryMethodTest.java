package akkord.protocol.door.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.health.v1.HealthCheckResponse;
import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.KeyOwner;
import akkord.protocol.grpc.v1.ListKeysResponse;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.OrderedKey;
import akkord.protocol.grpc.v1.OrderedPartition;
import akkord.protocol.grpc.v1.ScrapeRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.access.GuardedServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.node.ServiceSettings;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.topic.TopicContext;
import akkord.protocol.services.topic.TopicCreation;
import akkord.protocol.services.topic.TopicsService;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Walks all gRPC methods, as the .proto files have them. */
@Tag("slow")
class EveryMethodTest {
    private static final String SECRET = "salaries";
    /** They answer every user, without what it may not see, as Kafka's lists do. */
    private static final Set<String> LISTS = Set.of(
            "Topics/List",
            "Topics/ListTables",
            "Groups/List",
            "QueueAdmin/List",
            "Transactions/List",
            "Cluster/Describe");

    /** The same, but this node has no registry to answer them. HttpRightsTest checks their answers. */
    private static final Set<String> SCHEMA_LISTS = Set.of("Schemas/ListSubjects", "Schemas/ListVersions");

    private static SecuredDoor door;
    private static Map<String, MethodRow> rows;

    @BeforeAll
    static void open() {
        door = new SecuredDoor("SASL_PLAINTEXT", Map.of(), "");
        rows = new AllServices(door.running.system, door.running.node.context())
                .forDoors()
                .rights();
        door.running.node.markOtherNodeDown();
        door.user("admin").produce(DoorCalls.one(SECRET, "a million"));
    }

    @AfterAll
    static void close() throws Exception {
        door.close();
    }

    @Test
    void everyMethodHasARowAndEveryRowAMethod() throws Exception {
        assertThat(rows.keySet().stream().filter(method -> !method.startsWith("grpc.")))
                .containsExactlyInAnyOrderElementsOf(ProtoMethods.all().keySet());
    }

    @Test
    void aMethodWithoutARowIsRefusedEvenToANode() {
        MemoryNode node = door.running.node;
        TopicContext context = node.context().forTopics(ServiceSettings.from(ConfigFactory.load()));
        Topics topics = new TopicsService(
                door.running.system, context, new TopicCreation(door.running.system, context), peer -> {
                    throw new AssertionError("no call is forwarded");
                });
        GuardedServices services = new GuardedServices(
                List.of(new GuardedServices.Service<>(Topics.name, Topics.class, topics)),
                Map.of(),
                new GuardContext(Authorizer.NONE, QuotaLedger.NONE, node, Runnable::run, Duration.ZERO, Duration.ZERO));
        Topics guarded = services.of(Login.permanent(Caller.node(InetAddress.getLoopbackAddress()), ""))
                .service(Topics.class);
        SecuredDoor.assertRefused(
                () -> guarded.list(ListTopicsRequest.getDefaultInstance()), Status.Code.UNIMPLEMENTED, "no row");
    }

    @Test
    void withoutCredentialsOnlyHealthIsTold() {
        SecuredDoor.Client stranger = door.client(InsecureChannelCredentials.create(), Map.of());
        Message nothing = ListTopicsRequest.getDefaultInstance();
        for (String method : rows.keySet()) {
            if (method.equals("grpc.health.v1.Health/Check"))
                assertThat(stranger.call(method, nothing, HealthCheckResponse.getDefaultInstance())
                                .getStatus())
                        .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
            else
                SecuredDoor.assertRefused(
                        () -> stranger.call(method, nothing, nothing),
                        Status.Code.UNAUTHENTICATED,
                        method.endsWith("SignOn") ? "single sign-on is off" : "needs credentials");
        }
    }

    @Test
    void aUserWithoutRightsIsRefusedEverywhereAndCannotTellWhatExists() throws Exception {
        SecuredDoor.Client nobody = door.user("nobody");
        long version = door.running.node.image().version();
        for (Map.Entry<String, MethodDescriptor> method : ProtoMethods.all().entrySet()) {
            String name = method.getKey();
            if (name.endsWith("SignOn") || SCHEMA_LISTS.contains(name.replace("akkord.v1.", ""))) continue;
            var input = method.getValue().getInputType();
            Message answer = ProtoMethods.empty(method.getValue().getOutputType());
            String existing = outcome(nobody, name, ProtoMethods.filled(input, field -> SECRET), answer);
            String missing = outcome(nobody, name, ProtoMethods.filled(input, field -> "missing"), answer);
            assertThat(existing)
                    .as(name)
                    .startsWith(
                            LISTS.contains(name.replace("akkord.v1.", ""))
                                    ? "OK"
                                    : "PERMISSION_DENIED: not authorized");
            assertThat(existing.replace(SECRET, "missing")).as(name).isEqualTo(missing);
            assertThat(outcome(nobody, name, ProtoMethods.empty(input), answer))
                    .as(name)
                    .doesNotContain(SECRET, "INTERNAL");
        }
        assertThat(door.running.node.image().version()).isEqualTo(version);
        assertThat(door.user("admin").fetch(SECRET, 0).getPartitions(0).getRecordsCount())
                .isOne();
    }

    private static String outcome(SecuredDoor.Client client, String method, Message request, Message answer) {
        try {
            return "OK " + client.call(method, request, answer);
        } catch (StatusRuntimeException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    @Test
    void everyTopicAndGroupThatARequestNamesIsChecked() throws Exception {
        Rights rights = allBut(resource -> resource.name().equals(SECRET) || resource.equals(Resource.CLUSTER));
        for (Map.Entry<String, MethodDescriptor> method : ProtoMethods.all().entrySet()) {
            MethodRow row = rows.get(method.getKey());
            if (row.audience() == MethodRow.Audience.NODES) continue;
            for (String named : List.of("topic", "topics", "group", "transactional_id", "subject")) {
                Message request = ProtoMethods.filled(
                        method.getValue().getInputType(), field -> field.equals(named) ? SECRET : "open");
                if (request.toString().contains(SECRET))
                    assertThatThrownBy(() -> row.check().apply(rights, request), "%s of %s", named, row.method())
                            .isInstanceOf(RefusedException.class);
            }
        }
    }

    @Test
    void aGroupsKeysAreShownOnlyForTheTopicsThatTheCallerMayRead() {
        ListKeysResponse.Builder all =
                ListKeysResponse.newBuilder().setOwner(KeyOwner.newBuilder().setGroup("billing"));
        for (String topic : List.of("orders", SECRET))
            all.addKeys(OrderedKey.newBuilder().setTopic(topic))
                    .addPartitions(OrderedPartition.newBuilder().setTopic(topic));
        Rights rights = allBut(resource -> resource.name().equals(SECRET));
        assertThat(rows.get("akkord.v1.OrderedKeys/List").filter().visible(rights, all.build()))
                .isEqualTo(all.removeKeys(1).removePartitions(1).build());
    }

    @Test
    void noAnswerNamesWhatTheRequestDidNotAndTheCallerMayNotSee() throws Exception {
        // their answers name only what their requests did
        Set<String> echoes = Set.of(
                "Fetch/Fetch",
                "Fetch/FetchStream",
                "Batches/Fetch",
                "Query/Query",
                "Relay/Read",
                "Consumer/Consume",
                "QueueAdmin/Create",
                "QueueAdmin/Alter",
                "QueueAdmin/Measure",
                "QueueAdmin/Describe",
                "Transactions/ListOpen",
                "OrderedKeys/List",
                "Monitor/MeasurePositions");
        Rights rights = allBut(resource -> resource.name().equals(SECRET) || resource.equals(Resource.CLUSTER));
        for (Map.Entry<String, MethodDescriptor> method : ProtoMethods.all().entrySet()) {
            String name = method.getKey().replace("akkord.v1.", "");
            if (echoes.contains(name) || name.startsWith("Backups/")) continue;
            // A binding's group is named by a number that the node chose. A backup without it would lose the binding's
            // position.
            if (name.equals("ExchangeAdmin/ListBindings")) continue;
            // for nodes, and for those who may grant themselves any right
            if (Set.of("Mirrors/MeasureNode", "Mirrors/Promote", "Mirrors/ExportMirrors")
                    .contains(name)) continue;
            Set<String> names = LISTS.contains(name)
                    ? Set.of("name", name.equals("Topics/ListTables") ? "topics" : "transactional_id")
                    : Set.of("topic", "topics", "group", "groups", "failure", "obstacles");
            Message answer = ProtoMethods.filled(
                    method.getValue().getOutputType(), field -> names.contains(field) ? SECRET : "open");
            assertThat(String.valueOf(rows.get(method.getKey()).filter().visible(rights, answer)))
                    .as(name)
                    .doesNotContain(SECRET);
        }
    }

    @Test
    void metricsAreNotForWhoIsDeniedOneTopicOrGroup() {
        MethodRow row = rows.get("akkord.v1.Monitor/Scrape");
        for (Resource denied : List.of(Resource.topic(SECRET), Resource.group(SECRET)))
            assertThatThrownBy(() -> row.check().apply(allBut(denied::equals), ScrapeRequest.getDefaultInstance()))
                    .isInstanceOf(RefusedException.class);
    }

    @Test
    void aMemberIsNotGivenATopicThatItMayNotRead() throws Exception {
        Message assigned = ProtoMethods.filled(ConsumeResponse.getDescriptor(), field -> SECRET);
        MethodRow row = rows.get("akkord.v1.Consumer/Consume");
        assertThatThrownBy(() -> row.filter().visible(allBut(Resource.topic(SECRET)::equals), assigned))
                .isInstanceOf(RefusedException.class)
                .hasMessageNotContaining(SECRET);
    }

    @Test
    void eventsThatNameWhatTheCallerMayNotSeeAreLeftOut() {
        List<ClusterEvent> events = List.of(
                event("node-joined", "node 2 joined", Map.of()),
                event("topic-created", "orders", Map.of("topic", "orders")),
                event("leader-elected", "orders-3 has a leader", Map.of()),
                event("topic-created", SECRET, Map.of("topic", SECRET)),
                event("leader-elected", "orders-1, " + SECRET + "-3.", Map.of()),
                event("rebalance-ended", "moved", Map.of("group", "billing", "moves", SECRET + "-0")),
                event("rebalance-ended", "ended", Map.of("group", "board")));
        MethodRow row = rows.get("akkord.v1.Cluster/Watch");
        Rights denied = allBut(Set.of(Resource.topic(SECRET), Resource.group("board"))::contains);
        Rights oneTopic = allBut(resource -> !resource.name().equals("orders"));
        assertThat(events.stream().filter(event -> row.filter().visible(denied, event) != null))
                .isEqualTo(events.subList(0, 3));
        assertThat(events.stream().filter(event -> row.filter().visible(oneTopic, event) != null))
                .isEqualTo(events.subList(0, 2));
    }

    private static ClusterEvent event(String kind, String message, Map<String, String> details) {
        return ClusterEvent.newBuilder()
                .setKind(kind)
                .setMessage(message)
                .putAllDetails(details)
                .build();
    }

    private static Rights allBut(Predicate<Resource> denied) {
        return new Rights() {
            @Override
            public boolean allows(Operation operation, Resource resource) {
                return !denied.test(resource);
            }

            @Override
            public boolean allowsAny(Operation operation, ResourceType type) {
                return true;
            }

            @Override
            public boolean allowsAll(Operation operation, ResourceType type) {
                return allows(operation, new Resource(type, SECRET));
            }
        };
    }
}

package akkord.system.kafka.differential;

import akkord.system.Eventually;
import akkord.system.RunningNode;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A broker of either kind with an authorizer, whose clients differ by their loopback address: 127.0.0.1 may do everything, each
 * other one what it is granted.
 */
final class GuardedBroker implements AutoCloseable {
    static final List<String> SETTINGS = List.of(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true",
            "group.initial.rebalance.delay.ms=0");
    static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID, ResourceType.CLUSTER);
    static final Duration WITHIN = Duration.ofSeconds(120);

    final Admin admin;
    final Peer root;
    private final int port;
    private final List<Peer> peers = new ArrayList<>();

    record Kind(ApiKeys key, short version, boolean newest) {}

    GuardedBroker(int port) throws Exception {
        this.port = port;
        this.admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port));
        Client first = client();
        this.root = first.peer;
        // from here on every resource has an ACL, and is closed to others
        for (ResourceType type : TYPES) first.allow(AclOperation.ALL, type, "*");
    }

    static RunningNode startNode(Path data) {
        return RunningNode.start(
                data,
                Stream.concat(
                                SETTINGS.stream().map(setting -> "-Dbroker." + setting),
                                Stream.of("-Dakkord.security.audit=refused"))
                        .toArray(String[]::new));
    }

    static GuardedBroker of(RunningNode node) throws Exception {
        return new GuardedBroker(Integer.parseInt(node.kafkaServer().replaceAll(".*:", "")));
    }

    /** One without rights. */
    Client client() throws IOException {
        return new Client("127.0.0." + (peers.size() + 1));
    }

    Uuid create(String topic) throws Exception {
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1)))
                .topicId(topic)
                .get();
        Eventually.holds(
                "the broker knows " + topic, WITHIN, () -> root.topicId(topic).equals(id));
        return id;
    }

    /** All that it serves after the handshake, in each version. */
    List<Kind> kinds() {
        List<Kind> kinds = new ArrayList<>();
        for (var served : ((ApiVersionsResponseData)
                        root.ask(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData()))
                .apiKeys()) {
            ApiKeys key = ApiKeys.forId(served.apiKey());
            if (key == ApiKeys.SASL_HANDSHAKE || key == ApiKeys.SASL_AUTHENTICATE) continue;
            for (int version = Math.max(served.minVersion(), key.oldestVersion());
                    version <= served.maxVersion();
                    version++) kinds.add(new Kind(key, (short) version, version == served.maxVersion()));
        }
        return kinds;
    }

    /** All errors anywhere in an answer. */
    static Set<Errors> errors(JsonNode answer) {
        return Stream.of("errorCode", "partitionErrorCode", "acknowledgeErrorCode")
                .flatMap(field -> answer.findValues(field).stream())
                .map(code -> Errors.forCode(code.shortValue()))
                .filter(error -> error != Errors.NONE)
                .collect(Collectors.toSet());
    }

    static Set<Errors> denials(JsonNode answer) {
        return errors(answer).stream()
                .filter(error -> error.name().endsWith("_AUTHORIZATION_FAILED"))
                .collect(Collectors.toSet());
    }

    static ApiMessage ask(Peer peer, SampleRequests samples, ApiKeys key, int version) {
        // these have a field for the name beside that for the id, and take only one
        boolean byName = key == ApiKeys.DELETE_TOPICS || (key == ApiKeys.METADATA && version < 12);
        return peer.ask(
                key,
                (short) version,
                (byName ? samples.with(Map.of("uuid", Uuid.ZERO_UUID.toString())) : samples).of(key, version));
    }

    @Override
    public void close() throws IOException {
        admin.close();
        for (Peer peer : peers) peer.close();
    }

    final class Client {
        final String host;
        final Peer peer;

        private Client(String host) throws IOException {
            this.host = host;
            this.peer = new Peer("port " + port, port, host);
            peers.add(peer);
        }

        Client allow(AclOperation operation, ResourceType type, String name) throws Exception {
            return add(AclPermissionType.ALLOW, operation, type, name);
        }

        Client deny(AclOperation operation, ResourceType type, String name) throws Exception {
            return add(AclPermissionType.DENY, operation, type, name);
        }

        private Client add(AclPermissionType permission, AclOperation operation, ResourceType type, String name)
                throws Exception {
            AclBinding acl = new AclBinding(
                    new ResourcePattern(
                            type, type == ResourceType.CLUSTER ? "kafka-cluster" : name, PatternType.LITERAL),
                    new AccessControlEntry("User:ANONYMOUS", host, operation, permission));
            admin.createAcls(List.of(acl)).all().get();
            Eventually.holds(
                    "the broker knows " + acl,
                    WITHIN,
                    () -> admin.describeAcls(acl.toFilter()).values().get().contains(acl));
            return this;
        }

        JsonNode ask(SampleRequests samples, ApiKeys key, int version) {
            return Peer.tree(GuardedBroker.ask(peer, samples, key, version), (short) version);
        }
    }
}

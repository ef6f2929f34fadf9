package akkord.protocol.door.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.ListTopicsResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Acl;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.authorization.AclAuthorizer;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.protocol.services.access.DoorSecurity;
import com.google.protobuf.Message;
import com.typesafe.config.ConfigFactory;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** A door with an authorizer, quotas and the super user admin. Every user's password is {@link #PASSWORD}. */
final class SecuredDoor implements AutoCloseable {
    static final String PASSWORD = "pä:ss word";
    static final String SECRET = "0123456789abcdef".repeat(2);
    private static final List<ScramCredential> CREDENTIALS =
            User.withPassword("any", PASSWORD).credentials();

    final RunningDoor running;
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** The clock of quotas stands still: a client that is above one stays there. */
    SecuredDoor(String protocol, Map<String, String> more, String config) {
        Map<String, String> broker = new HashMap<>(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,GRPC:" + protocol,
                "sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "connection.failed.authentication.delay.ms", "1",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:admin"));
        broker.putAll(more);
        BrokerSettings settings = BrokerSettings.of(broker);
        running = new RunningDoor(
                "akkord.grpc.recheck-interval = 20 ms\n" + config,
                node -> new DoorSecurity(
                        NodeSecurity.of(
                                        settings,
                                        ConfigFactory.load(),
                                        Optional.of(ClusterSecret.of(SECRET, Clock.systemUTC())),
                                        () -> node.image().security())
                                .grpc(),
                        AclAuthorizer.of(settings, node),
                        new QuotaLedger(node::image, () -> settings, 1 << 20, () -> 0)));
    }

    /** Adds the user, and connects without TLS. */
    Client user(String name) {
        return user(name, InsecureChannelCredentials.create());
    }

    Client user(String name, ChannelCredentials tls) {
        running.node.change(SecurityChange.ofUsers(List.of(new User(name, CREDENTIALS))));
        return client(tls, basic(name, PASSWORD));
    }

    Client client(ChannelCredentials tls, Map<String, String> headers) {
        ManagedChannel channel = Grpc.newChannelBuilderForAddress("127.0.0.1", running.door.port(), tls)
                .build();
        channels.add(channel);
        return new Client(channel, headers);
    }

    static Map<String, String> basic(String user, String password) {
        return Map.of(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
    }

    /** @return takes the right away again */
    Runnable allow(String user, Operation operation, Resource resource) {
        List<Acl> acl = List.of(new Acl(
                ResourcePattern.literal(resource.type(), resource.name()),
                "User:" + user,
                "*",
                operation,
                Acl.Permission.ALLOW));
        running.node.change(SecurityChange.ofAcls(acl, List.of()));
        return () -> running.node.change(SecurityChange.ofAcls(List.of(), acl));
    }

    void limit(String user, Map<QuotaKind, Double> limits) {
        running.node.change(SecurityChange.ofQuotas(
                List.of(new ClientQuota(new QuotaEntity(new QuotaEntity.Name(user), null, null), limits))));
    }

    @Override
    public void close() throws Exception {
        channels.forEach(ManagedChannel::shutdownNow);
        running.close();
    }

    static void assertRefused(Runnable call, Status.Code code, String saying) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> DoorCalls.assertRefused(refused.getStatus(), code, saying));
    }

    record Client(ManagedChannel channel, Map<String, String> headers) {
        /** With its first request sent. */
        <Q extends Message, R extends Message> RunningDoor.Stream<Q, R> open(String method, Q request, R answer) {
            CallOptions options = RunningDoor.options().withCallCredentials(new CallCredentials() {
                @Override
                public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
                    Metadata metadata = new Metadata();
                    headers.forEach((name, value) ->
                            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
                    applier.apply(metadata);
                }
            });
            return new RunningDoor.Stream<>(
                            channel, RunningDoor.method(MethodType.BIDI_STREAMING, method, request, answer), options)
                    .send(request);
        }

        <R extends Message> R call(String method, Message request, R answer) {
            return open(method, request, answer).halfClose().only();
        }

        ProduceResponse produce(ProduceRequest request) {
            return call("akkord.v1.Producer/Produce", request, ProduceResponse.getDefaultInstance());
        }

        FetchResponse fetch(String topic, int partition) {
            return call(
                    "akkord.v1.Fetch/Fetch",
                    DoorCalls.from(topic, partition, DoorCalls.earliest()),
                    FetchResponse.getDefaultInstance());
        }

        RunningDoor.Stream<FetchRequest, FetchResponse> follow(String topic) {
            return open(
                            "akkord.v1.Fetch/FetchStream",
                            DoorCalls.from(topic, 0, DoorCalls.earliest()),
                            FetchResponse.getDefaultInstance())
                    .halfClose();
        }

        void create(String topic, int partitions) {
            call(
                    "akkord.v1.Topics/Create",
                    CreateTopicRequest.newBuilder()
                            .setName(topic)
                            .setPartitions(partitions)
                            .build(),
                    CreateTopicResponse.getDefaultInstance());
        }

        List<String> topics() {
            return call(
                            "akkord.v1.Topics/List",
                            ListTopicsRequest.getDefaultInstance(),
                            ListTopicsResponse.getDefaultInstance())
                    .getTopicsList()
                    .stream()
                    .map(TopicSummary::getName)
                    .toList();
        }
    }
}

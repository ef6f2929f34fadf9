package akkord.client;

import akkord.protocol.grpc.v1.Compression;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A cluster, and how to reach it. Immutable, and without a connection: each producer and consumer has its own.
 *
 * <pre>{@code
 * try (Producer producer = Akkord.at("a:8080,b:8080").producer()) {
 *     producer.send(ProducerRecord.of("greetings", "hello").withKey("ada"));
 * }
 * }</pre>
 *
 * <p>Every failure is a {@link ServerRefusedException}. Opening fails at once if no node answers; later outages are waited out.
 */
public final class Akkord {

    /** Longer than a cluster takes to re-form. */
    private static final Duration RETRY_FOR = Duration.ofMinutes(2);

    private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(1);

    private final List<ServerAddress> addresses;
    private final ClientSecurity security;
    private final Duration retryFor;
    private final Compression compression;

    private interface Opener<T> {
        T open(Failover cluster) throws InterruptedException;
    }

    private Akkord(List<ServerAddress> addresses, ClientSecurity security, Duration retryFor, Compression compression) {
        this.addresses = addresses;
        this.security = security;
        this.retryFor = retryFor;
        this.compression = compression;
    }

    /** @param addresses the gRPC ports of some nodes, {@code HOST:PORT,...}; the others are learned from the first that answers */
    public static Akkord at(String addresses) {
        List<ServerAddress> parsed = Arrays.stream(addresses.split(",", -1))
                .map(String::strip)
                .map(ServerAddress::parse)
                .toList();
        return new Akkord(parsed, ClientSecurity.NONE, RETRY_FOR, Compression.COMPRESSION_NONE);
    }

    /** TLS and credentials. */
    public Akkord withSecurity(ClientSecurity security) {
        return new Akkord(addresses, security, retryFor, compression);
    }

    /** Sets how long the client retries on other nodes after the first failure. Default 2 minutes. */
    public Akkord withRetryFor(Duration retryFor) {
        return new Akkord(addresses, security, retryFor, compression);
    }

    /** Sets the compression that nodes apply when they batch a producer's records. */
    public Akkord withCompression(Compression compression) {
        return new Akkord(addresses, security, retryFor, compression);
    }

    public Admin admin() throws InterruptedException {
        return open(Admin::new);
    }

    public Producer producer() throws InterruptedException {
        return open(cluster -> new Producer(cluster, new IdempotentWriter(cluster, compression)));
    }

    /** Opens a transactional producer with a transaction timeout of one minute. */
    public TransactionalProducer transactionalProducer(String transactionalId) throws InterruptedException {
        return transactionalProducer(transactionalId, TRANSACTION_TIMEOUT);
    }

    /**
     * @param transactionalId must stay the same across restarts: an earlier producer with this id is fenced and its
     *     open transaction aborted
     * @param timeout the cluster aborts a transaction this long after its first record
     */
    public TransactionalProducer transactionalProducer(String transactionalId, Duration timeout)
            throws InterruptedException {
        return open(cluster ->
                new TransactionalProducer(cluster, new RoundWriter(cluster, compression), transactionalId, timeout));
    }

    /** Opens a consumer of all partitions. Partitions that are added later are read from their beginning. */
    public TopicConsumer topicConsumer(String topic, From from) throws InterruptedException {
        return open(cluster -> new TopicConsumer(cluster, topic, Map.of(), from));
    }

    /** Opens a consumer of the given partitions only. */
    public TopicConsumer topicConsumer(String topic, Map<Integer, From> partitions) throws InterruptedException {
        if (partitions.isEmpty()) throw new IllegalArgumentException("Name at least one partition of " + topic + ".");
        return open(cluster -> new TopicConsumer(cluster, topic, partitions, From.earliest()));
    }

    public GroupConsumer groupConsumer(Subscription subscription) throws InterruptedException {
        return open(cluster -> new GroupConsumer(cluster, subscription));
    }

    public ShareConsumer shareConsumer(Subscription subscription) throws InterruptedException {
        return open(cluster -> new ShareConsumer(cluster, subscription));
    }

    private <T> T open(Opener<T> opener) throws InterruptedException {
        Servers servers =
                new Servers(addresses, address -> new AkkordClient(address, Failover.ANSWER_WITHIN, security));
        Failover cluster = new Failover(servers, retryFor);
        try {
            return opener.open(cluster);
        } catch (RuntimeException | InterruptedException failure) {
            cluster.close();
            throw failure;
        }
    }
}

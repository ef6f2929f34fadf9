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

    /** Longer than a cluster takes to begin anew. */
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

    /** How long after a first failure other nodes are tried. Default 2 minutes. */
    public Akkord withRetryFor(Duration retryFor) {
        return new Akkord(addresses, security, retryFor, compression);
    }

    /** How the nodes compress the batches that they make of producers' records. */
    public Akkord withCompression(Compression compression) {
        return new Akkord(addresses, security, retryFor, compression);
    }

    public Admin admin() throws InterruptedException {
        return open(Admin::new);
    }

    public Producer producer() throws InterruptedException {
        return open(cluster -> new Producer(cluster, new RoundWriter(cluster, compression)));
    }

    /** With transactions of at most a minute. */
    public TransactionalProducer transactionalProducer(String transactionalId) throws InterruptedException {
        return transactionalProducer(transactionalId, TRANSACTION_TIMEOUT);
    }

    /**
     * @param transactionalId the same after a restart: an earlier producer with it is fenced, and its open transaction aborted
     * @param timeout from its first record on, after which the cluster aborts a transaction
     */
    public TransactionalProducer transactionalProducer(String transactionalId, Duration timeout)
            throws InterruptedException {
        return open(cluster ->
                new TransactionalProducer(cluster, new RoundWriter(cluster, compression), transactionalId, timeout));
    }

    /** Of all partitions; those that are added later are read from their beginning. */
    public TopicConsumer topicConsumer(String topic, From from) throws InterruptedException {
        return open(cluster -> new TopicConsumer(cluster, topic, Map.of(), from));
    }

    /** Of these partitions only. */
    public TopicConsumer topicConsumer(String topic, Map<Integer, From> partitions) throws InterruptedException {
        if (partitions.isEmpty()) throw new IllegalArgumentException("Name at least one partition of " + topic + ".");
        return open(cluster -> new TopicConsumer(cluster, topic, partitions, From.earliest()));
    }

    public GroupConsumer groupConsumer(Subscription subscription) throws InterruptedException {
        return open(cluster -> new GroupConsumer(cluster, subscription));
    }

    public QueueConsumer queueConsumer(Subscription subscription) throws InterruptedException {
        return open(cluster -> new QueueConsumer(cluster, subscription));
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

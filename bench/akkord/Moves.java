import akkord.protocol.grpc.v1.BalanceLoad;
import akkord.protocol.grpc.v1.BalanceMethods;
import akkord.protocol.grpc.v1.BalanceNode;
import akkord.protocol.grpc.v1.BalancePlan;
import akkord.protocol.grpc.v1.DescribeBalanceRequest;
import akkord.protocol.grpc.v1.DrainNodeRequest;
import akkord.protocol.grpc.v1.StartBalanceRequest;
import akkord.protocol.grpc.v1.UndrainNodeRequest;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code Moves KAFKA GRPC TOPIC MIB RATE SECONDS}: fills the topic, then sends {@code RATE} records a second with Kafka's producer as it
 * comes, before, while and after the cluster is balanced. Latency counts from when a record was due.
 */
public final class Moves {
    private static final byte[] VALUE = new byte[1024];
    private static final int MOVES_SECONDS_MAX = 300;
    private static final int NEW_NODE = 4;
    /** The producer's shortest backoff: {@code retry.backoff.ms} less its jitter. */
    private static final long SLOW_NANOS = 80_000_000;

    private static volatile Queue<Long> latencies = new ConcurrentLinkedQueue<>();
    private static volatile boolean ended;
    private static volatile Exception failure;

    private Moves() {}

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[2];
        try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", arguments[0]), new ByteArraySerializer(), new ByteArraySerializer());
                var client = new AkkordClient(ServerAddress.parse(arguments[1]), Duration.ofSeconds(30))) {
            int partitions = producer.partitionsFor(topic).size();
            for (int left = Integer.parseInt(arguments[3]) * 1024; left > 0; left--) producer.send(new ProducerRecord<>(topic, left % partitions, null, VALUE));
            producer.flush();
            Thread load = new Thread(() -> send(producer, topic, partitions, Integer.parseInt(arguments[4])));
            load.start();
            try {
                measure(client, Long.parseLong(arguments[5]) * 1000);
                producer.metrics().forEach((name, metric) -> {
                    if (name.name().equals("record-retry-total") && name.group().equals("producer-metrics"))
                        print("retried", (Double) metric.metricValue());
                });
            } finally {
                ended = true;
                load.join();
            }
        }
        if (failure != null) throw failure;
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int partitions, int rate) {
        long began = System.nanoTime();
        for (long number = 0; !ended; number++) {
            long due = began + number * 1_000_000_000 / rate;
            LockSupport.parkNanos(due - System.nanoTime());
            Queue<Long> phase = latencies;
            producer.send(new ProducerRecord<>(topic, (int) (number % partitions), null, VALUE), (stored, refused) -> {
                if (refused != null) failure = refused;
                phase.add(System.nanoTime() - due);
            });
        }
    }

    private static void measure(AkkordClient client, long phaseMillis) throws InterruptedException {
        describe(client);
        Thread.sleep(phaseMillis);
        Queue<Long> before = nextPhase();
        Thread.sleep(phaseMillis);
        Queue<Long> during = nextPhase();
        long began = System.nanoTime();
        print("planned", client.call(BalanceMethods.START, StartBalanceRequest.getDefaultInstance()).getDurationMillis() / 1e3);
        awaitBalance(client);
        print("took", (System.nanoTime() - began) / 1e9);
        Queue<Long> after = nextPhase();
        Thread.sleep(phaseMillis);
        nextPhase();
        BalancePlan spread = describe(client);
        print("leaders", peak(spread, BalanceLoad::getLeaders));
        print("replicas", peak(spread, BalanceLoad::getReplicas));
        print("bytes", peak(spread, BalanceLoad::getBytes));
        print("traffic", peak(spread, BalanceLoad::getBytesPerSecond));
        print("before", p99Millis(before));
        print("during", p99Millis(during));
        print("slow", during.stream().filter(nanos -> nanos > SLOW_NANOS).count());
        print("after", p99Millis(after));
        measureAgain(client);
    }

    /** The first moves make all five JVMs compile new code. The new node is therefore drained, and gets its share once more. */
    private static void measureAgain(AkkordClient client) throws InterruptedException {
        Queue<Long> draining = nextPhase();
        client.call(BalanceMethods.DRAIN, DrainNodeRequest.newBuilder().setId(NEW_NODE).build());
        waitWhile(client, plan -> plan.getMoveCount() > 0);
        Queue<Long> again = nextPhase();
        client.call(BalanceMethods.UNDRAIN, UndrainNodeRequest.newBuilder().setId(NEW_NODE).build());
        client.call(BalanceMethods.START, StartBalanceRequest.getDefaultInstance());
        awaitBalance(client);
        nextPhase();
        print("draining", p99Millis(draining));
        print("again", p99Millis(again));
    }

    /** After the requested moves, the plan can have new ones that wait for {@code balance.delay.ms}. Those do not count. */
    private static void awaitBalance(AkkordClient client) throws InterruptedException {
        waitWhile(client, plan -> plan.getMoveCount() > 0 && plan.getWaitsFor().isEmpty());
    }

    private static void waitWhile(AkkordClient client, Predicate<BalancePlan> isMoving) throws InterruptedException {
        long began = System.nanoTime();
        while (isMoving.test(describe(client))) {
            if (System.nanoTime() - began > MOVES_SECONDS_MAX * 1e9) throw new IllegalStateException("the moves do not end");
            Thread.sleep(2000);
        }
    }

    private static Queue<Long> nextPhase() {
        latencies = new ConcurrentLinkedQueue<>();
        return latencies;
    }

    private static BalancePlan describe(AkkordClient client) throws InterruptedException {
        return client.call(BalanceMethods.DESCRIBE, DescribeBalanceRequest.getDefaultInstance());
    }

    private static double peak(BalancePlan plan, ToLongFunction<BalanceLoad> amount) {
        var all = plan.getNodesList().stream().map(BalanceNode::getNow).mapToLong(amount).summaryStatistics();
        return all.getMax() / all.getAverage();
    }

    private static double p99Millis(Queue<Long> nanos) {
        long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
        return sorted[(int) (sorted.length * 0.99)] / 1e6;
    }

    private static void print(String what, double value) {
        System.out.printf(Locale.ROOT, "result %s %.2f%n", what, value);
    }
}

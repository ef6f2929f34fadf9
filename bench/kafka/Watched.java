import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * {@code Watched KAFKA HTTP PID FOLLOWED SECONDS SCRAPED SCRAPES}: one producer writes a record at a time, while first a page of
 * the console follows {@code FOLLOWED} partitions (its requests are made here, without a browser) and then {@code SCRAPED}
 * partitions are scraped. Prints names and numbers.
 */
public final class Watched {

    private static final Pattern END = Pattern.compile("\"partition\":(\\d+),[^}]*\"lastStableOffset\":\"(\\d+)\"");
    private static final long MILLI = 1_000_000;

    private static KafkaProducer<byte[], byte[]> producer;
    private static String http;
    private static ProcessHandle node;
    private static int followed;

    private interface Step {
        void run(int number) throws IOException;
    }

    private record Phase(double cpuMillis, double millis, List<Double> latencies) {

        double percent() {
            return 100 * cpuMillis / millis;
        }

        Phase printedAs(String name) {
            print(name + "-median", latencies.get(latencies.size() / 2));
            print(name + "-p99", latencies.get(latencies.size() * 99 / 100));
            return this;
        }
    }

    public static void main(String[] args) throws IOException {
        http = "http://" + args[1];
        node = ProcessHandle.of(Long.parseLong(args[2])).orElseThrow();
        followed = Integer.parseInt(args[3]);
        int seconds = Integer.parseInt(args[4]);
        create("followed", followed);
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", args[0], "linger.ms", 0), new ByteArraySerializer(), new ByteArraySerializer());
        // The compiler's work is not the page's: as if it had been open for some minutes.
        beside(0, 15 * seconds, 30, Watched::look);
        double before = beside(10, seconds / 2, 1000, second -> {}).percent();
        double watched = beside(10, seconds, 1000, Watched::look).percent();
        double alone = (before + beside(10, seconds / 2, 1000, second -> {}).percent()) / 2;
        print("alone", alone);
        print("page", watched - alone);
        scrapes(Integer.parseInt(args[5]), Integer.parseInt(args[6]), seconds / 2);
        producer.close();
    }

    private static void scrapes(int partitions, int scrapes, int seconds) throws IOException {
        for (int made = 0; made < partitions; made += 500) create("scraped-" + made, Math.min(500, partitions - made));
        beside(1, seconds, 1000, settling -> {});
        beside(1, seconds, 1000, second -> {}).printedAs("before");
        Phase during = beside(1, scrapes, 0, number -> scrape()).printedAs("during");
        // The baseline of CPU time: before the scrapes, the node may still be busy with the new partitions.
        Phase after = beside(1, seconds, 1000, second -> {}).printedAs("after");
        beside(1, seconds, 1000, second -> scrape()).printedAs("paced");
        print("scrape", (during.cpuMillis() - during.millis() * after.percent() / 100) / scrapes);
        print("size", scrape() / (double) (1 << 20));
    }

    /** Takes so many steps while the producer writes. */
    private static Phase beside(int recordPauseMillis, int steps, int stepPauseMillis, Step step) throws IOException {
        AtomicBoolean over = new AtomicBoolean();
        double cpu = cpuMillis();
        long began = System.nanoTime();
        var latencies = CompletableFuture.supplyAsync(() -> produce(recordPauseMillis, over));
        try {
            for (int number = 0; number < steps; number++) {
                step.run(number);
                LockSupport.parkNanos(stepPauseMillis * MILLI);
            }
        } finally {
            over.set(true);
        }
        return new Phase(cpuMillis() - cpu, (System.nanoTime() - began) / 1e6, latencies.join());
    }

    private static List<Double> produce(int pauseMillis, AtomicBoolean over) {
        List<Double> latencies = new ArrayList<>();
        do {
            long began = System.nanoTime();
            try {
                producer.send(new ProducerRecord<>("followed", latencies.size() % followed, null, new byte[200])).get();
            } catch (Exception failed) {
                throw new IllegalStateException(failed);
            }
            latencies.add((System.nanoTime() - began) / 1e6);
            LockSupport.parkNanos(pauseMillis * MILLI);
        } while (!over.get());
        Collections.sort(latencies);
        return latencies;
    }

    /** One second of the page: the ends, the newest hundred records, and now and then the figures above them. */
    private static void look(int second) throws IOException {
        String partitions = END.matcher(call("Monitor/MeasureTopics", "{'topic':'followed'}"))
                .results()
                .map(end -> "{'topic':'followed','partition':%s,'start':{'offset':%s}}"
                        .formatted(end.group(1), Math.max(0, Long.parseLong(end.group(2)) - 100 / followed)))
                .collect(Collectors.joining(","));
        call("Fetch/Fetch", "{'maxBytes':524288,'partitions':[" + partitions + "]}");
        if (second % 5 == 0) call("Monitor/MeasureTopics", "{'topic':'followed'}");
        if (second % 30 == 0) call("Topics/Describe", "{'name':'followed'}");
    }

    private static void create(String topic, int partitions) throws IOException {
        call("Topics/Create", "{'name':'" + topic + "','partitions':" + partitions + "}");
    }

    private static String call(String method, String json) throws IOException {
        URLConnection call = URI.create(http + "/console/api/" + method).toURL().openConnection();
        call.setDoOutput(true);
        call.setRequestProperty("Content-Type", "application/json");
        call.setRequestProperty("Accept", "*/*");
        call.getOutputStream().write(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        try (InputStream answer = call.getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static long scrape() throws IOException {
        URLConnection call = URI.create(http + "/metrics").toURL().openConnection();
        call.setRequestProperty("Accept", "*/*");
        try (InputStream text = call.getInputStream()) {
            return text.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static double cpuMillis() {
        return node.info().totalCpuDuration().orElseThrow().toMillis();
    }

    private static void print(String name, double value) {
        System.out.printf(Locale.ROOT, "%s %.2f%n", name, value);
    }
}

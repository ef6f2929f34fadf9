import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * {@code Flushing FOLDER RECORDS ROUNDS PARTITIONS,... NAME=SERVER=PID+PID=SETTING=VALUE...}: the small batches of {@link Produce} to
 * clusters that all run, in turns. Each variant has a topic of its own with a replica on every node, and with the setting if it names
 * one. Prints name, partitions, MB a second and CPU seconds a GiB.
 */
public final class Flushing {

    /** The first send to a topic opens its logs, and is not measured. */
    private static final int FIRST_RECORDS = 50_000;

    private static final int WARM_SENDS = 2;
    /** For a new topic to become known on all nodes. */
    private static final long SPREAD_MILLIS = 1000;

    private record Variant(String name, String server, List<String> nodes, Map<String, String> settings) {
        static Variant of(String argument) {
            String[] parts = argument.split("=");
            List<String> nodes = List.of(parts[2].split("\\+"));
            Map<String, String> settings = new HashMap<>(Map.of("min.insync.replicas", "" + (nodes.size() / 2 + 1)));
            if (parts.length > 3) settings.put(parts[3], parts[4]);
            return new Variant(parts[0], parts[1], nodes, settings);
        }
    }

    public static void main(String[] args) throws Exception {
        Path folder = Path.of(args[0]);
        long records = Long.parseLong(args[1]);
        List<Variant> variants = new ArrayList<>(Arrays.stream(args).skip(4).map(Variant::of).toList());
        for (Variant variant : variants) {
            String topic = create(variant, 8);
            for (int send = 0; send < WARM_SENDS; send++) Produce.send(variant.server(), topic, records, Produce.KINDS[0]);
        }
        for (String partitions : args[3].split(",")) {
            for (Variant variant : variants)
                Produce.send(variant.server(), create(variant, Integer.parseInt(partitions)), FIRST_RECORDS, Produce.KINDS[0]);
            for (int round = 0; round < Integer.parseInt(args[2]); round++) {
                for (Variant variant : variants) measure(variant, partitions, folder, records);
                Collections.reverse(variants);
            }
        }
    }

    private static String create(Variant variant, int partitions) throws Exception {
        NewTopic topic = new NewTopic(variant.name() + "-" + partitions, partitions, (short) variant.nodes().size());
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", variant.server()))) {
            admin.createTopics(List.of(topic.configs(variant.settings()))).all().get();
            // Until all leaders answer, Kafka can refuse a producer's first batch and take its second. The first then times out.
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            for (int index = 0; index < partitions; index++) ends.put(new TopicPartition(topic.name(), index), OffsetSpec.latest());
            while (!admin.listTopics().names().get().contains(topic.name())) Thread.sleep(100);
            Thread.sleep(SPREAD_MILLIS);
            admin.listOffsets(ends).all().get();
        }
        return topic.name();
    }

    private static void measure(Variant variant, String partitions, Path folder, long records) throws Exception {
        long bytes = records * Produce.RECORD_BYTES;
        // Otherwise this send's flushes would wait for what the one before has left in the page cache.
        new ProcessBuilder("sync", "--file-system", folder.toString()).start().waitFor();
        Produce.touchMemory(folder, bytes * (variant.nodes().size() + 1));
        double before = Produce.cpuSeconds(variant.nodes());
        double rate = Produce.send(variant.server(), variant.name() + "-" + partitions, records, Produce.KINDS[0]);
        double cpu = (Produce.cpuSeconds(variant.nodes()) - before) / (bytes / (double) (1L << 30));
        System.out.printf(Locale.ROOT, "%s %s %.2f %.2f%n", variant.name(), partitions, rate, cpu);
    }
}

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * {@code InTurn FOLDER RECORDS SENDS NAME=SERVER=PID,PID...}: the sends of {@link Produce} to clusters that all run, one right after
 * the other, so that a slow minute of the machine is slow for each. A send has a topic of its own with a replica on every node, which
 * is deleted before the next one: no cluster leaves work behind for another's turn. Prints name, kind, MB a second and CPU seconds a GiB.
 */
public final class InTurn {

    private static final int PARTITIONS = 8;
    private static final int WARM_SENDS = 2;

    private record Cluster(String name, String server, List<String> nodes) {
        static Cluster of(String argument) {
            String[] parts = argument.split("=");
            return new Cluster(parts[0], parts[1], List.of(parts[2].split(",")));
        }
    }

    public static void main(String[] args) throws Exception {
        Path folder = Path.of(args[0]);
        long records = Long.parseLong(args[1]);
        List<Cluster> clusters = new ArrayList<>(Arrays.stream(args).skip(3).map(Cluster::of).toList());
        for (int send = 0; send < WARM_SENDS + Integer.parseInt(args[2]); send++) {
            for (String[] kind : Produce.KINDS) {
                for (Cluster cluster : clusters) {
                    String figures = send(cluster, kind[0] + "-" + send, folder, records, kind);
                    if (send >= WARM_SENDS) System.out.println(cluster.name() + " " + kind[0] + " " + figures);
                }
            }
            Collections.reverse(clusters);
        }
    }

    private static String send(Cluster cluster, String topic, Path folder, long records, String[] kind) throws Exception {
        int replicas = cluster.nodes().size();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.server()))) {
            NewTopic wanted = new NewTopic(topic, PARTITIONS, (short) replicas)
                    .configs(Map.of("min.insync.replicas", "" + Math.min(2, replicas)));
            admin.createTopics(List.of(wanted)).all().get();
            long bytes = records * Produce.RECORD_BYTES;
            Produce.touchMemory(folder, bytes * (replicas + 1));
            double before = Produce.cpuSeconds(cluster.nodes());
            double rate = Produce.send(cluster.server(), topic, records, kind);
            double cpu = Produce.cpuSeconds(cluster.nodes()) - before;
            admin.deleteTopics(List.of(topic)).all().get();
            return String.format(Locale.ROOT, "%.2f %.2f", rate, cpu / (bytes / (double) (1L << 30)));
        }
    }
}

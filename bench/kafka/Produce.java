import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.tools.ProducerPerformance;

/**
 * {@code Produce SERVER FOLDER RECORDS SENDS WARM PID...}: Apache Kafka's performance tool again and again in one process, as
 * producers are that run for long: {@code WARM} records of each kind to the topic {@code warm}, then {@code SENDS} times
 * {@code RECORDS} to each of the topics {@code small}, {@code large} and {@code lz4}. Prints topic, MB a second, and the CPU
 * seconds a GiB that the processes {@code PID...} took.
 */
public final class Produce {

    static final int RECORD_BYTES = 1024;
    private static final int REPLICAS = 3;
    private static final double TICKS_PER_SECOND = 100; // of /proc, on Linux
    private static final Pattern RESULT = Pattern.compile("(\\d+) records sent.*\\(([\\d.]+) MB/sec\\)");
    static final String[][] KINDS = {
        {"small"},
        {"large", "batch.size=131072", "linger.ms=5"},
        {"lz4", "batch.size=131072", "linger.ms=5", "compression.type=lz4"}
    };

    public static void main(String[] args) throws Exception {
        String server = args[0];
        Path folder = Path.of(args[1]);
        long records = Long.parseLong(args[2]);
        List<String> nodes = Arrays.asList(args).subList(5, args.length);
        for (String[] kind : KINDS) send(server, "warm", Long.parseLong(args[4]), kind);
        for (int i = 0; i < Integer.parseInt(args[3]); i++) {
            for (String[] kind : KINDS) {
                touchMemory(folder, records * RECORD_BYTES * (REPLICAS + 1));
                double before = cpuSeconds(nodes);
                double rate = send(server, kind[0], records, kind);
                double gib = records * (double) RECORD_BYTES / (1L << 30);
                System.out.printf(Locale.ROOT, "%s %.2f %.2f%n", kind[0], rate, (cpuSeconds(nodes) - before) / gib);
            }
        }
    }

    static double send(String server, String topic, long records, String[] kind) throws Exception {
        List<String> words = new ArrayList<>(List.of("--bootstrap-server", server, "--topic", topic));
        words.addAll(List.of("--num-records", "" + records, "--record-size", "" + RECORD_BYTES, "--throughput", "-1"));
        words.addAll(List.of("--command-property", "acks=all"));
        words.addAll(Arrays.asList(kind).subList(1, kind.length));
        PrintStream out = System.out;
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            ProducerPerformance.main(words.toArray(new String[0]));
        } finally {
            System.setOut(out);
        }
        String last = said.toString(StandardCharsets.UTF_8).lines().reduce("", (before, line) -> line);
        Matcher result = RESULT.matcher(last);
        if (!result.find() || Long.parseLong(result.group(1)) != records) throw new IllegalStateException(said.toString());
        return Double.parseDouble(result.group(2));
    }

    /**
     * Where the host of a virtual machine takes back free memory, the first write to a page costs ten times as much. What was
     * just given back by a file is what the system takes next, so the brokers' files get pages that are there.
     */
    static void touchMemory(Path folder, long bytes) throws IOException {
        Path empty = Files.createTempFile(folder, "empty", "");
        try (FileChannel file = FileChannel.open(empty, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(1), bytes);
            ByteBuffer some = ByteBuffer.allocateDirect(1 << 20);
            while (file.read(some.clear()) > 0) {}
        } finally {
            Files.delete(empty);
        }
    }

    static double cpuSeconds(List<String> nodes) throws IOException {
        double ticks = 0;
        for (String node : nodes) {
            String stat = Files.readString(Path.of("/proc", node, "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            ticks += Long.parseLong(fields[11]) + Long.parseLong(fields[12]); // in its own code, and in the system's
        }
        return ticks / TICKS_PER_SECOND;
    }
}

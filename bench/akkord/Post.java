import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** {@code Post TOPIC-URL PARTITIONS BATCH SECONDS}: prints records a second, if the topic has just what was acknowledged. */
public final class Post {

    private static final int CONNECTIONS = 4;

    public static void main(String[] arguments) throws Exception {
        URL topic = URI.create(arguments[0]).toURL();
        int batch = Integer.parseInt(arguments[2]);
        int seconds = Integer.parseInt(arguments[3]);
        byte[] body = IntStream.range(0, batch)
                .mapToObj(n ->
                        "{\"key\":\"key-%d\",\"value\":{\"n\":%d,\"text\":\"%s\"}}".formatted(n, n, "x".repeat(182)))
                .collect(Collectors.joining(",", "{\"records\":[", "]}"))
                .getBytes(UTF_8);
        long warming = batch * requests(topic, body, seconds);
        long began = System.nanoTime();
        long measured = batch * requests(topic, body, seconds);
        long nanos = System.nanoTime() - began;
        long stored = stored(topic, Integer.parseInt(arguments[1]));
        if (stored != warming + measured)
            throw new IllegalStateException((warming + measured) + " were sent, " + stored + " are stored");
        System.out.println(Math.round(measured * 1e9 / nanos));
    }

    private static long requests(URL topic, byte[] body, int seconds) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Callable<Long> connection = () -> {
            long count = 0;
            for (; System.nanoTime() < end; count++) post(topic, body);
            return count;
        };
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
        try {
            long all = 0;
            for (Future<Long> count : threads.invokeAll(Collections.nCopies(CONNECTIONS, connection)))
                all += count.get();
            return all;
        } finally {
            threads.shutdown();
        }
    }

    private static void post(URL topic, byte[] body) throws IOException {
        URLConnection request = topic.openConnection();
        request.setRequestProperty("Content-Type", "application/vnd.kafka.json.v2+json");
        request.setDoOutput(true);
        request.getOutputStream().write(body);
        try (InputStream answer = request.getInputStream()) {
            answer.readAllBytes();
        }
    }

    private static long stored(URL topic, int partitions) throws IOException {
        long records = 0;
        for (int partition = 0; partition < partitions; partition++) {
            URL offsets =
                    URI.create(topic + "/partitions/" + partition + "/offsets").toURL();
            records += new ObjectMapper().readTree(offsets).path("end_offset").asLong();
        }
        return records;
    }
}

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * {@code Subjects URL register|read COUNT}: registers so many Avro records, each under a subject of its own, or reads the ids from 1
 * to COUNT and compares their schemas. Prints requests a second.
 */
public final class Subjects {

    private static final int CONNECTIONS = 8;
    private static final int FIELDS = 12;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> WORDS = List.of(
            ("account address amount balance batch billing card carrier category channel city code country created currency customer "
                            + "date delivery device discount email event invoice item kind label limit line location method name net "
                            + "number order owner parent payment phone price product quantity rate reason refund region score session "
                            + "source state status store supplier tax time total unit updated user value version weight zone")
                    .split(" "));
    private static final List<String> TYPES = List.of(
            "\"string\"",
            "\"long\"",
            "\"int\"",
            "\"double\"",
            "[\"null\",\"string\"],\"default\":null",
            "{\"type\":\"long\",\"logicalType\":\"timestamp-millis\"}");

    public static void main(String[] arguments) throws Exception {
        String url = arguments[0];
        boolean registers = arguments[1].equals("register");
        int count = Integer.parseInt(arguments[2]);
        AtomicInteger next = new AtomicInteger();
        Callable<Void> connection = () -> {
            for (int n = next.incrementAndGet(); n <= count; n = next.incrementAndGet()) {
                if (registers) register(url, n);
                else compare(url, n);
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
        try {
            long start = System.nanoTime();
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(CONNECTIONS, connection))) done.get();
            System.out.println(Math.round(count / ((System.nanoTime() - start) / 1e9)));
        } finally {
            threads.shutdownNow();
        }
    }

    private static void register(String url, int number) throws IOException {
        URLConnection post = URI.create(url + "/subjects/shop.events." + number + "-value/versions").toURL().openConnection();
        post.setDoOutput(true);
        post.setRequestProperty("Content-Type", "application/json");
        post.getOutputStream().write(JSON.writeValueAsBytes(Map.of("schema", schema(number))));
        response(post);
    }

    private static void compare(String url, int id) throws IOException {
        JsonNode schema = response(URI.create(url + "/schemas/ids/" + id + "/schema").toURL().openConnection());
        int number = Integer.parseInt(schema.get("name").asText().replace("Event", ""));
        if (!schema.equals(JSON.readTree(schema(number)))) throw new IllegalStateException("schema " + id + " is " + schema);
    }

    private static JsonNode response(URLConnection request) throws IOException {
        try (InputStream in = request.getInputStream()) {
            return JSON.readTree(new String(in.readAllBytes(), UTF_8));
        }
    }

    private static String schema(int number) {
        Random random = new Random(number * 0x9E3779B97F4A7C15L);
        Set<String> names = new LinkedHashSet<>();
        while (names.size() < FIELDS) names.add(any(WORDS, random) + "_" + any(WORDS, random));
        List<String> fields = new ArrayList<>();
        for (String name : names) fields.add("{\"name\":\"" + name + "\",\"type\":" + any(TYPES, random) + "}");
        return "{\"type\":\"record\",\"name\":\"Event" + number + "\",\"namespace\":\"com.example." + any(WORDS, random)
                + "\",\"fields\":[" + String.join(",", fields) + "]}";
    }

    private static String any(List<String> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}

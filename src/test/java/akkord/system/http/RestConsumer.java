package akkord.system.http;

import akkord.system.Eventually;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An instance that reads JSON from the earliest record on. */
public record RestConsumer(Http http, String base) implements AutoCloseable {

    /** @param options fields of JSON, which overrule these */
    public static RestConsumer of(Http http, String group, String... options) {
        String all = Stream.of(options)
                .map(option -> "," + option)
                .collect(Collectors.joining("", "{'format':'json','auto.offset.reset':'earliest'", "}"));
        AtomicReference<Http.Answer> answer = new AtomicReference<>();
        // 503: the group's coordinator was on a node that is lost
        Eventually.holds("the group answers", Http.PATIENCE, () -> {
            answer.set(http.post("/consumers/" + group, all));
            return answer.get().status() != 503;
        });
        return new RestConsumer(http, answer.get().succeeded().path("base_uri").asText());
    }

    public RestConsumer subscribe(String topic) {
        post("/subscription", "{'topics':['" + topic + "']}").succeeded();
        return this;
    }

    Http.Answer post(String path, String json) {
        return http.post(base + path, json);
    }

    JsonNode get(String path) {
        return http.get(base + path).succeeded();
    }

    int partitions() {
        return get("/assignments").path("partitions").size();
    }

    public List<Integer> poll(int bytesMax) {
        return get("/records?timeout=100&max_bytes=" + bytesMax).findValues("value").stream()
                .map(JsonNode::asInt)
                .toList();
    }

    /** Asks until it has so many, or more. */
    public List<Integer> take(int count) {
        List<Integer> taken = new ArrayList<>();
        Eventually.holds(count + " records", Http.PATIENCE, () -> taken.addAll(poll(1 << 20)) && taken.size() >= count);
        return taken;
    }

    @Override
    public void close() {
        http.delete(base).succeeded();
    }
}

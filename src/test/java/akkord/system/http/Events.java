package akkord.system.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Server-Sent Events, read as they are asked for. */
public final class Events implements AutoCloseable {

    /** @param name "end" when the stream has ended in order */
    public record Event(String name, String id, JsonNode data) {}

    private final HttpResponse<InputStream> response;
    private final Iterator<String> lines;
    private String lastId = "";

    Events(HttpResponse<InputStream> response) {
        this.response = response;
        this.lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8))
                .lines()
                .iterator();
    }

    int status() {
        return response.statusCode();
    }

    public String lastId() {
        return lastId;
    }

    public Event next() {
        return Http.await(Http.beside(this::read));
    }

    /** Whether no event comes any more. A stopping node may close the connection before the end of the stream is written. */
    public boolean isOver() {
        return Http.await(Http.beside(() -> {
            try {
                return read().name().equals("end");
            } catch (UncheckedIOException reset) {
                return true;
            }
        }));
    }

    /** So many, without the events of other kinds between them. */
    public List<JsonNode> records(int count) {
        return Http.await(Http.beside(() -> {
            List<JsonNode> records = new ArrayList<>();
            while (records.size() < count) {
                Event event = read();
                assertThat(event.name())
                        .as("%s after %d records", event, records.size())
                        .isIn("start", "message");
                if (event.name().equals("message")) records.add(event.data());
            }
            return records;
        }));
    }

    public List<Integer> numbers(int count) {
        return records(count).stream()
                .map(record -> record.path("value").asInt())
                .toList();
    }

    private Event read() {
        assertThat(status()).isEqualTo(200);
        Map<String, String> fields = new HashMap<>();
        while (lines.hasNext()) {
            String line = lines.next();
            if (line.isEmpty()) {
                lastId = fields.getOrDefault("id", lastId);
                return new Event(fields.getOrDefault("event", "message"), lastId, Http.parse(fields.get("data")));
            }
            fields.put(
                    line.substring(0, line.indexOf(':')),
                    line.substring(line.indexOf(':') + 1).strip());
        }
        return new Event("end", lastId, Http.parse("{}"));
    }

    @Override
    public void close() throws IOException {
        response.body().close();
    }
}

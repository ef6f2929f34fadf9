package akkord.protocol.door.kafka.connection;

import akkord.protocol.metrics.Durations;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** How long requests take from being read to their answer being written, by the names of Kafka's metrics. Any thread. */
public final class RequestTimes {

    private final Map<String, Durations> byRequest = new ConcurrentHashMap<>();

    RequestTimes() {
        // Alerts query these metrics even before the first such request.
        List.of("Produce", "FetchConsumer", "FetchFollower").forEach(name -> byRequest.put(name, new Durations()));
    }

    static String name(ApiKeys key, @Nullable ApiMessage body) {
        if (!(body instanceof FetchRequestData fetch)) return key.name;
        return fetch.replicaId() >= 0 || fetch.replicaState().replicaId() >= 0 ? "FetchFollower" : "FetchConsumer";
    }

    void record(String request, long nanos) {
        Durations times = byRequest.get(request);
        if (times == null) times = byRequest.computeIfAbsent(request, first -> new Durations());
        times.record(nanos, 1);
    }

    public Map<String, Durations> byRequest() {
        return Map.copyOf(byRequest);
    }
}

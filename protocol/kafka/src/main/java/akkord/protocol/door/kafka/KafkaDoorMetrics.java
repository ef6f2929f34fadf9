package akkord.protocol.door.kafka;

import akkord.protocol.metrics.Durations;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.IdleShare;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Requests, connections and threads of the Kafka port. */
final class KafkaDoorMetrics implements Reporter {

    private static final Pattern EVENT_LOOPS = Pattern.compile("akkord-kafka-\\d+-\\d+");
    private static final Pattern WORKERS = Pattern.compile("akkord-kafka-worker-\\d+-\\d+");

    private final KafkaDoor door;
    private final IdleShare loops;
    private final IdleShare workers;

    KafkaDoorMetrics(KafkaDoor door, KafkaDoorSettings settings) {
        this.door = door;
        this.loops = new IdleShare(EVENT_LOOPS, settings.listener().eventLoops());
        this.workers = new IdleShare(WORKERS, settings.workers());
    }

    @Override
    public List<Family> report() {
        long now = System.nanoTime();
        Map<List<String>, Durations> times = new HashMap<>();
        door.counters().times().byRequest().forEach((request, durations) -> times.put(List.of(request), durations));
        double loopsIdle = loops.read();
        return List.of(
                Metric.of(
                                Kind.DURATIONS,
                                "kafka.network:type=RequestMetrics,name=TotalTimeMs",
                                "From reading a request to writing its answer.",
                                "request")
                        .timed(times),
                Metric.of(
                                Kind.COUNTER,
                                "kafka.network:type=RequestMetrics,name=RequestsPerSec",
                                "Requests that were answered.",
                                "request")
                        .over(List.copyOf(times.entrySet()), Map.Entry::getKey, row -> row.getValue()
                                .read(now)
                                .count()),
                Metric.of(
                                Kind.RATIO,
                                "kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent",
                                "Share of time in which the event loops use no CPU.")
                        .is(loopsIdle),
                Metric.of(
                                Kind.RATIO,
                                "kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent",
                                "The same of event loops or workers, whichever is less: both handle requests.")
                        .is(Math.min(loopsIdle, workers.read())),
                Metric.named(Kind.GAUGE, "akkord_kafka_connections", "Open connections to the Kafka port.")
                        .is(door.openConnections()),
                Metric.withoutBean(
                                Kind.GAUGE,
                                "kafka_server_socket_server_metrics_connection_count",
                                "Open connections to a listener.",
                                "listener")
                        .over(
                                List.copyOf(door.openConnectionsByListener().entrySet()),
                                listener -> List.of(listener.getKey()),
                                Map.Entry::getValue));
    }
}

package akkord.protocol.door.mqtt.cluster;

import static akkord.protocol.metrics.Metric.Kind.COUNTER;
import static akkord.protocol.metrics.Metric.Kind.GAUGE;

import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Reporter;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** The door's counters and gauges. Any thread. */
public final class MqttMetrics implements Reporter {

    private static final Metric RECEIVED =
            Metric.named(COUNTER, "akkord_mqtt_messages_received_total", "PUBLISH packets from clients.");
    private static final Metric SENT =
            Metric.named(COUNTER, "akkord_mqtt_messages_sent_total", "PUBLISH packets to clients.");
    private static final Metric REFUSALS =
            Metric.named(COUNTER, "akkord_mqtt_refusals_total", "Refused connections, messages and SUBSCRIBE packets.");
    private static final Metric DISCONNECTS =
            Metric.named(COUNTER, "akkord_mqtt_disconnects_total", "Accepted connections that the node has ended.");
    private static final Metric FALLBACKS =
            Metric.named(COUNTER, "akkord_mqtt_fallbacks_total", "Times that a slow subscriber fell back to the log.");
    private static final Metric SESSIONS =
            Metric.named(GAUGE, "akkord_mqtt_sessions", "Sessions of the whole cluster, connected or not.");
    private static final Metric SESSION_BYTES =
            Metric.named(GAUGE, "akkord_mqtt_session_bytes", "Size of the sessions in this node's shards.");
    private static final Metric RETAINED = Metric.named(GAUGE, "akkord_mqtt_retained_messages", "Retained messages.");
    private static final Metric RETAINED_BYTES =
            Metric.named(GAUGE, "akkord_mqtt_retained_bytes", "Size of the retained messages in this node's shards.");
    private static final Metric SHARED =
            Metric.named(GAUGE, "akkord_mqtt_shared_subscriptions", "Shared subscriptions of the whole cluster.");

    /** The values of the last sweep. */
    record Sample(
            Sessions sessions, long sessionBytes, long retained, long retainedBytes, long shared, long fallbacks) {
        static final Sample NONE = new Sample(new Sessions(0, 0, 0), 0, 0, 0, 0, 0);
    }

    /** Of the whole cluster. */
    record Sessions(long all, long connected, long subscriptions) {}

    public final LongAdder received = new LongAdder();
    public final LongAdder sent = new LongAdder();
    public final LongAdder packetsReceived = new LongAdder();
    public final LongAdder packetsSent = new LongAdder();
    public final LongAdder bytesReceived = new LongAdder();
    public final LongAdder bytesSent = new LongAdder();
    public final LongAdder refusals = new LongAdder();
    public final LongAdder disconnects = new LongAdder();
    private volatile Sample sample = Sample.NONE;

    void set(Sample next) {
        sample = next;
    }

    @Override
    public List<Family> report() {
        Sample last = sample;
        return List.of(
                RECEIVED.is(received.doubleValue()),
                SENT.is(sent.doubleValue()),
                REFUSALS.is(refusals.doubleValue()),
                DISCONNECTS.is(disconnects.doubleValue()),
                FALLBACKS.is((double) last.fallbacks()),
                SESSIONS.is((double) last.sessions().all()),
                SESSION_BYTES.is((double) last.sessionBytes()),
                RETAINED.is((double) last.retained()),
                RETAINED_BYTES.is((double) last.retainedBytes()),
                SHARED.is((double) last.shared()));
    }
}

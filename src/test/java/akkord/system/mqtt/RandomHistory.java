package akkord.system.mqtt;

import static akkord.system.mqtt.MqttSocket.client;

import akkord.system.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Three clients that do what a seed says, one step at a time, against any broker. The result is what they have seen, without what the
 * standard leaves open: the order between topics and QoS levels, QoS 0 while offline, overlapping filters, and which member of a shared
 * subscription gets a message. A marker after each step shows that all of its messages have arrived.
 */
final class RandomHistory implements AutoCloseable {
    private static final List<String> TOPICS = List.of("a", "a/1", "a/2", "b/1", "b/2");
    private static final String WILL_TOPIC = "a/1";
    private static final String RULED_TOPIC = "b/2";
    private static final List<List<String>> FILTERS =
            List.of(List.of("a/#", "b/+"), List.of("+/1", "+/2", "a"), List.of("a/1", "a/2", "b/#"));
    private static final int SLEEPERS = 12;
    private static final Duration WITHIN = Duration.ofSeconds(90);

    /** The broker's way to deny one topic to all clients, or to allow it again. It may take effect later. */
    interface Rules {
        void set(String topic, boolean isDenied) throws Exception;
    }

    private static final class Device {
        final int number;
        final boolean isV5;
        final Map<String, Integer> fixedOptions = new HashMap<>();

        @Nullable
        MqttSocket socket;

        @Nullable
        String will;

        boolean isPersistent;

        Device(int number, boolean isV5) {
            this.number = number;
            this.isV5 = isV5;
        }
    }

    private final int port;
    private final Rules rules;
    private final Random random;
    private final String root;
    private final List<Device> devices = new ArrayList<>();
    private final List<String> seen = new ArrayList<>();
    private final MqttSocket monitor;
    private final List<MqttSocket> workers = new ArrayList<>();
    private boolean isDenied;
    private int step;

    RandomHistory(int port, Rules rules, long seed) {
        this.port = port;
        this.rules = rules;
        random = new Random(new Random(seed).nextLong());
        root = "history" + seed + "/";
        for (int number = 0; number < FILTERS.size(); number++)
            devices.add(new Device(number, number == 0 || random.nextInt(3) > 0));
        monitor = MqttSocket.open(port).connect(client("")).subscribe(root + WILL_TOPIC, 0);
        // Without a subscriber, Mosquitto acknowledges a marker with the code 0x10.
        monitor.subscribe(root + "marker", 0);
    }

    List<String> run(int steps) throws Exception {
        for (step = 0; step < steps; step++) {
            Device device = devices.get(random.nextInt(devices.size()));
            MqttSocket socket = device.socket;
            int choice = random.nextInt(100);
            if (socket == null && choice < 50) continue;
            // Mosquitto 2.0.11 drops the will at a takeover, although the standard requires it (3.1.4).
            if (socket == null || (choice < 10 && device.will == null)) connect(device);
            else if (choice < 18) leave(device, socket);
            else if (choice < 40) subscribe(device, socket);
            else if (choice < 45) unsubscribe(device, socket);
            else if (choice < 49) changeRule();
            else if (choice < 54) share(socket);
            else publish(device, socket);
        }
        return seen;
    }

    /** Leaves sessions, and waiting and retained messages behind, some for a second and some for an hour. */
    void beginExpiry() {
        for (int number = 0; number < SLEEPERS; number++)
            MqttSocket.open(port)
                    .connect(client(root + "sleeper" + number).expiring(number == 0 ? 3600 : secondOrHour()))
                    .subscribe(root + "timed/+", 1)
                    .disconnect();
        for (int number = 0; number < SLEEPERS; number++)
            monitor.write(monitor.publishPacket(
                            root + "timed/" + number,
                            "timed" + number,
                            2 | random.nextInt(2),
                            1,
                            Bytes.of(0x02).four(secondOrHour())))
                    .response();
        MqttSocket.open(port)
                .connect(client(root + "clock").persistent().will(root + WILL_TOPIC, "three seconds", 3))
                .close();
    }

    /** A delayed will shows that the second has passed by the broker's clock. */
    List<String> endExpiry() {
        seen.add("the will says " + monitor.message().payload);
        for (int number = 0; number < SLEEPERS; number++)
            try (MqttSocket sleeper = MqttSocket.open(port)
                    .connect(client(root + "sleeper" + number).persistent())) {
                boolean isPresent = sleeper.connAck().isSessionPresent;
                if (!isPresent) sleeper.subscribe(root + "timed/+", 1);
                sleeper.publish(root + "timed/end", "end" + number);
                List<String> payloads = new ArrayList<>();
                while (!payloads.contains("end" + number)) payloads.addAll(sleeper.payloads(1));
                seen.add("session present " + isPresent + ", gets "
                        + payloads.stream().sorted().toList());
            }
        return seen;
    }

    @Override
    public void close() {
        monitor.close();
        workers.forEach(MqttSocket::close);
        for (Device device : devices) if (device.socket != null) device.socket.close();
    }

    /** Takes over the device's connection if it has one. */
    private void connect(Device device) {
        MqttSocket.Options options = client(root + device.number).keepAlive(600);
        if (!device.isV5) options.version3();
        device.isPersistent = random.nextInt(4) > 0;
        if (device.isPersistent) options.persistent();
        else if (device.isV5 && random.nextBoolean()) options.expiring(0);
        device.will = random.nextBoolean() ? "will" + step : null;
        if (device.will != null) options.will(root + WILL_TOPIC, device.will, 0);
        if (device.will != null && random.nextBoolean()) options.retainWill();
        MqttSocket old = device.socket;
        MqttSocket socket = MqttSocket.open(port).connect(options);
        device.socket = socket;
        if (old != null) old.close();
        note(
                device,
                (old == null ? "connects" : "takes over") + ", persistent " + device.isPersistent + ", " + device.will
                        + ", session present " + socket.connAck().isSessionPresent);
        collect(socket.subscribe(root + "marker", 1), device);
    }

    private void leave(Device device, MqttSocket socket) {
        boolean isAbrupt = device.will != null && random.nextBoolean();
        note(device, isAbrupt ? "drops" : "disconnects");
        device.socket = null;
        if (isAbrupt) {
            socket.close();
            Packet next = monitor.message();
            while (!next.payload.equals(device.will)) next = monitor.message();
        } else socket.disconnect();
        collect(monitor, null);
    }

    private void subscribe(Device device, MqttSocket socket) {
        String filter = anyOf(FILTERS.get(device.number));
        // Mosquitto 2.0.11 keeps No Local and Retain As Published when a subscription is replaced, against the standard
        // (3.8.4).
        int fixed = device.fixedOptions.computeIfAbsent(filter, first -> random.nextInt(4) << 2);
        int options = random.nextInt(3) | (device.isV5 ? fixed | random.nextInt(3) << 4 : 0);
        // The standard does not say whether No Local applies to retained messages.
        if ((options & 0x04) != 0) options = (options & 0x0F) | 0x20;
        Bytes properties = random.nextBoolean() ? Bytes.of(0x0B, 1 + random.nextInt(100)) : Bytes.of();
        note(
                device,
                "subscribes to %s with %x: %s"
                        .formatted(filter, options, socket.trySubscribe(root + filter, options, properties).codes));
        collect(socket, null);
    }

    private void unsubscribe(Device device, MqttSocket socket) {
        String filter = anyOf(FILTERS.get(device.number));
        note(device, "unsubscribes from " + filter + ": " + socket.unsubscribe(root + filter).codes);
        collect(socket, null);
    }

    private void publish(Device device, MqttSocket socket) {
        String topic = anyOf(TOPICS);
        // Version 3 has no way to refuse a message.
        if (isDenied && topic.equals(RULED_TOPIC) && !device.isV5) return;
        int qos = random.nextInt(3);
        boolean retain = random.nextBoolean();
        String payload = random.nextInt(8) == 0 ? "" : "message" + step;
        Bytes properties = Bytes.of();
        if (random.nextInt(3) == 0) properties.add(0x01, 1).add(0x03).text("text/plain");
        if (random.nextInt(3) == 0) properties.add(0x02).four(3600);
        if (random.nextInt(3) == 0) properties.add(0x08).text("reply").add(0x09).text("id" + step);
        for (int count = random.nextInt(3); count > 0; count--)
            properties
                    .add(0x26)
                    .text(anyOf(List.of("k", "mqtt-qos", "reply-to")))
                    .text("v" + count);
        socket.write(socket.publishPacket(root + topic, payload, qos << 1 | (retain ? 1 : 0), 60_000, properties));
        int code = qos == 0 ? 0 : socket.response().code();
        if (qos == 2 && code < 0x80) socket.acknowledge(Packet.PUBREL, 60_000).response();
        note(
                device,
                "publishes '%s' to %s at QoS %d, retain %s: %x"
                        .formatted(payload, topic, qos, retain, code < 0x80 ? 0 : code));
        collect(socket, null);
    }

    /** Whether a rule applies to the messages that wait for an offline session is left open. */
    private void changeRule() throws Exception {
        if (devices.stream().anyMatch(device -> device.socket == null && device.isPersistent)) return;
        isDenied = !isDenied;
        rules.set(root + RULED_TOPIC, isDenied);
        Eventually.holds(
                "the rule applies",
                WITHIN,
                () -> (monitor.tryPublish(root + RULED_TOPIC, "probe", Bytes.of())
                                        .code()
                                == 0x87)
                        == isDenied);
        seen.add(step + ": denied " + isDenied);
        collect(monitor, null);
    }

    /** One worker stays, and a second one comes and goes. */
    private void share(MqttSocket publisher) {
        if (workers.size() == 2) workers.remove(1).disconnect();
        else workers.add(MqttSocket.open(port).connect(client("")).subscribe("$share/workers/" + root + "job", 1));
        List<String> jobs = List.of("first" + step, "second" + step, "third" + step);
        jobs.forEach(job -> publisher.publish(root + "job", job));
        List<String> done = new ArrayList<>();
        Eventually.holds("the workers have all jobs", WITHIN, () -> {
            for (MqttSocket worker : workers) {
                done.addAll(worker.payloads(worker.arrived().size()));
                worker.arrived();
            }
            return done.containsAll(jobs);
        });
        seen.add(step + ": the workers get " + done.stream().sorted().toList());
    }

    /** @param returned has just connected */
    private void collect(MqttSocket actor, @Nullable Device returned) {
        actor.publish(root + "marker", "" + step);
        for (Device device : devices) {
            MqttSocket socket = device.socket;
            if (socket == null) continue;
            List<Packet> messages = new ArrayList<>();
            for (Packet next = socket.take(1).get(0);
                    !next.payload.equals("" + step);
                    next = socket.take(1).get(0)) {
                boolean isOptional = device.equals(returned) && next.qos() == 0;
                if (!next.topic.endsWith("marker") && !next.payload.equals("probe") && !isOptional) messages.add(next);
            }
            // The broker has the acknowledgements before the next step.
            socket.arrived();
            messages.sort(
                    Comparator.<Packet, String>comparing(each -> each.topic).thenComparing(Packet::qos));
            for (Packet each : messages) {
                each.properties.replace(0x02, List.of("some"));
                note(
                        device,
                        "gets '%s' from %s at QoS %d, retain %s, %s"
                                .formatted(each.payload, each.topic, each.qos(), each.isRetained(), each.properties));
            }
        }
    }

    private void note(Device device, String what) {
        seen.add(step + ": client " + device.number + (device.isV5 ? " " : " (3.1.1) ") + what);
    }

    private String anyOf(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    private int secondOrHour() {
        return random.nextBoolean() ? 1 : 3600;
    }
}

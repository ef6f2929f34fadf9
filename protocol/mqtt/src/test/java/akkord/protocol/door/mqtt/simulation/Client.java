package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.ClientLimits;
import akkord.protocol.door.mqtt.packet.ClientPacket.Filter;
import akkord.protocol.door.mqtt.packet.ClientPacket.RetainHandling;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.Version;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A client with a persistent session that follows the specification, and checks each packet that it gets. */
final class Client {

    private static final int IN_FLIGHT_MAX = 4;

    /** A message, and the clients that had their SUBACK when it was first sent. */
    static final class Sent {
        final Message message;
        final int number;
        final List<Client> dueTo;
        boolean isAcknowledged;

        Sent(Message message, int number, List<Client> dueTo) {
            this.message = message;
            this.number = number;
            this.dueTo = dueTo;
        }

        String payload() {
            return message.payload().toStringUtf8();
        }
    }

    final String id;
    final int subscribedQos;
    final List<Sent> sent = new ArrayList<>();
    final List<Connection> sockets = new ArrayList<>();

    /** How often each payload has reached the application. */
    final Map<String, Integer> received = new HashMap<>();

    /** The numbers of the connections that got their CONNACK and did not send DISCONNECT. */
    final Set<Integer> willsDue = new TreeSet<>();

    /** For each message number, the connection that first sent it. */
    final Map<Integer, Integer> firstSentOn = new HashMap<>();

    /** For each topic, the last payload that was published with the retain flag and has reached the application. */
    final Map<String, String> lastValues = new HashMap<>();

    /** For each topic, the last payload that has reached the application. */
    final Map<String, String> lastPayloads = new HashMap<>();

    private final World world;
    private final Cluster cluster;
    private final Map<Integer, Sent> unacknowledged = new LinkedHashMap<>();
    private final Set<Integer> releasing = new HashSet<>();
    private final Set<Integer> awaitingPubRel = new HashSet<>();
    private final Map<String, Integer> lastNumbers = new HashMap<>();
    private final Map<String, Integer> retainedCopies = new HashMap<>();
    private @Nullable Connection connection;
    private boolean hasSession;
    private int subscribes;
    private int values;
    boolean isConnected;
    boolean isSubscribed;
    boolean losesAcknowledgements;

    Client(World world, Cluster cluster, String id) {
        this.world = world;
        this.cluster = cluster;
        this.id = id;
        subscribedQos = world.oneIn(3) ? 1 : 2;
    }

    static Message message(String topic, String payload, int qos, boolean retain) {
        return new Message(topic, ByteString.copyFromUtf8(payload), qos, retain, Message.Properties.NONE, "");
    }

    String will(int number) {
        return "will of " + id + " on " + number;
    }

    boolean hasSocket() {
        return connection != null;
    }

    boolean isIdle() {
        return isConnected && isSubscribed && unacknowledged.isEmpty() && awaitingPubRel.isEmpty();
    }

    void connect(Node node) {
        world.trace(id, "connects to", node.self());
        ClientPacket.Will will = new ClientPacket.Will(message("wills", will(sockets.size()), 1, false), 0, 0);
        ClientLimits limits = new ClientLimits(1 + world.random.nextInt(4), Long.MAX_VALUE, 0, true);
        connection = new Connection(
                node,
                new ClientPacket.Connect(Version.V5, id, false, 0, ClientPacket.FOREVER_SECONDS, limits, will, null),
                this::onPacket,
                this::lose);
        sockets.add(connection);
    }

    /** The connection is gone, and the node may not notice. */
    void lose() {
        if (connection == null) return;
        world.trace(id, "loses its connection");
        if (world.oneIn(2)) connection.cut();
        else connection.closeFromClient();
        connection = null;
        isConnected = false;
    }

    void disconnect() {
        if (connection == null || !isConnected) return;
        send(new ClientPacket.Disconnect(false, OptionalLong.empty()));
        willsDue.remove(sockets.size() - 1);
        connection.closeFromClient();
        connection = null;
        isConnected = false;
    }

    void loseIfAt(Node node) {
        if (connection != null && connection.node.equals(node)) lose();
    }

    /** A value at QoS 0, on a topic that all clients write. It may be lost on its way, in either direction. */
    void publishValue() {
        if (isConnected) send(new ClientPacket.Publish(message("live/all", id + " says " + values++, 0, true), 0, 0));
    }

    void retain(String topic, String payload) {
        send(new ClientPacket.Publish(message(topic, payload, 0, true), 0, 0));
    }

    /** Packet ids are reused as early as the specification allows. */
    void publish() {
        if (!isConnected || unacknowledged.size() == IN_FLIGHT_MAX) return;
        int packetId = 1;
        while (unacknowledged.containsKey(packetId)) packetId++;
        List<Client> dueTo =
                cluster.clients.stream().filter(client -> client.isSubscribed).toList();
        Sent next = new Sent(
                message(
                        world.oneIn(3) ? "live/all" : "live/" + id,
                        id + ":" + sent.size(),
                        1 + world.random.nextInt(2),
                        world.oneIn(2)),
                sent.size(),
                dueTo);
        sent.add(next);
        cluster.byPayload.put(next.payload(), next);
        firstSentOn.put(next.number, sockets.size() - 1);
        unacknowledged.put(packetId, next);
        send(new ClientPacket.Publish(next.message, packetId, 0));
    }

    private void onPacket(ServerPacket packet) {
        world.trace(id, "gets", packet);
        if (packet instanceof ServerPacket.ConnAck ack) onConnAck(ack);
        else if (packet instanceof ServerPacket.SubAck) isSubscribed = true;
        else if (packet instanceof ServerPacket.Publish publish) onPublish(publish);
        else if (packet instanceof ServerPacket.PubAck ack) onAcknowledged(unacknowledged.remove(ack.packetId()));
        else if (packet instanceof ServerPacket.PubRec ack) {
            onAcknowledged(unacknowledged.get(ack.packetId()));
            releasing.add(ack.packetId());
            send(new ClientPacket.PubRel(ack.packetId()));
        } else if (packet instanceof ServerPacket.PubComp ack) {
            world.check(releasing.remove(ack.packetId()), id, "gets a PUBCOMP without a PUBREL");
            unacknowledged.remove(ack.packetId());
        } else if (packet instanceof ServerPacket.PubRel release) {
            awaitingPubRel.remove(release.packetId());
            send(new ClientPacket.PubComp(release.packetId()));
        }
    }

    private void onConnAck(ServerPacket.ConnAck ack) {
        world.check(ack.sessionPresent() || !hasSession, "the session of", id, "is lost");
        hasSession = true;
        isConnected = true;
        willsDue.add(sockets.size() - 1);
        unacknowledged.forEach((packetId, message) -> send(
                releasing.contains(packetId)
                        ? new ClientPacket.PubRel(packetId)
                        : new ClientPacket.Publish(message.message, packetId, 0)));
        if (isSubscribed || (cluster.hasLosses && cluster.hasFailingWrites && !world.oneIn(4))) return;
        subscribes++;
        List<Filter> filters = new ArrayList<>(List.of(
                new Filter("kept/+", subscribedQos, false, false, RetainHandling.ALWAYS),
                new Filter("live/#", subscribedQos, false, false, RetainHandling.ALWAYS)));
        // The checkpoints of a large session hold only changes.
        if (world.oneIn(2)) filters.add(new Filter("x".repeat(1100), 0, false, false, RetainHandling.NEVER));
        send(new ClientPacket.Subscribe(1000, 0, filters));
    }

    private void onAcknowledged(@Nullable Sent message) {
        world.check(message != null, id, "gets an acknowledgement for nothing");
        if (message == null) return;
        message.isAcknowledged = true;
        world.check(
                cluster.logs.payloadsOf(id).contains(message.payload()),
                message.payload(),
                "is acknowledged, but not in the log");
    }

    private void onPublish(ServerPacket.Publish publish) {
        if (publish.qos() < 2 || awaitingPubRel.add(publish.packetId())) deliver(publish);
        if (publish.qos() == 0 || losesAcknowledgements) return;
        send(
                publish.qos() == 1
                        ? new ClientPacket.PubAck(publish.packetId())
                        : new ClientPacket.PubRec(publish.packetId(), false));
    }

    private void deliver(ServerPacket.Publish publish) {
        String payload = publish.message().payload().toStringUtf8();
        if (publish.message().retain()) lastValues.put(publish.message().topic(), payload);
        lastPayloads.put(publish.message().topic(), payload);
        int times = received.merge(payload, 1, Integer::sum);
        Sent message = cluster.byPayload.get(payload);
        boolean isAfterSubAck = message != null && !cluster.logs.lost.contains(payload) && message.dueTo.contains(this);
        world.check(
                !isAfterSubAck
                        || !publish.retain()
                        || publish.qos() < 2
                        || publish.message().qos() < 2,
                id,
                "gets",
                payload,
                "as retained, but had subscribed before");
        int copies = publish.retain()
                ? retainedCopies.merge(payload, 1, Integer::sum)
                : times - retainedCopies.getOrDefault(payload, 0);
        // A search for held-back messages begins anew when it is interrupted.
        int allowed = !publish.retain() ? 1 : cluster.hasLosses ? copies : subscribes;
        world.check(publish.qos() < 2 || copies <= allowed, id, "gets", payload, "twice at QoS 2");
        if (cluster.hasLosses || message == null || times > 1 || !isAfterSubAck || publish.retain()) return;
        Integer last = lastNumbers.put(publish.message().publisher(), message.number);
        world.check(last == null || last < message.number, id, "gets", payload, "after number", String.valueOf(last));
    }

    private void send(ClientPacket packet) {
        world.trace(id, "sends", packet);
        if (connection != null) connection.fromClient(packet);
    }
}

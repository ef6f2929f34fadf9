package akkord.system.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A blocking MQTT client that does only what it is told. Messages that arrive before an awaited response are kept. */
public final class MqttSocket implements AutoCloseable {

    private static final int READ_TIMEOUT_MILLIS = 120_000;

    /** The fields of a CONNECT. */
    public static final class Options {
        private final String clientId;
        private final Bytes properties = Bytes.of();
        private final Bytes will = Bytes.of();
        private final Bytes login = Bytes.of();
        private int level = 5;
        private int flags = 0x02;
        private int keepAliveSeconds;

        private Options(String clientId) {
            this.clientId = clientId;
        }

        /** Call it first. */
        public Options version3() {
            level = 4;
            return this;
        }

        /** The protocol level of Mosquitto's bridges. Call it first. */
        public Options bridge() {
            level = 0x84;
            return this;
        }

        /** Continues the stored session, and keeps it for an hour. */
        public Options persistent() {
            return expiring(3600);
        }

        public Options expiring(int seconds) {
            flags &= ~0x02;
            return with(Bytes.of(0x11).four(seconds));
        }

        public Options with(Bytes property) {
            properties.raw(property.array());
            return this;
        }

        public Options keepAlive(int seconds) {
            keepAliveSeconds = seconds;
            return this;
        }

        /** At QoS 1. */
        public Options will(String topic, String payload, int delaySeconds) {
            flags |= 0x0C;
            if (level == 5) will.sized(Bytes.of(0x18).four(delaySeconds));
            will.text(topic).text(payload);
            return this;
        }

        public Options retainWill() {
            flags |= 0x20;
            return this;
        }

        public Options login(String user, String password) {
            flags |= 0xC0;
            login.text(user).text(password);
            return this;
        }

        public Bytes packet() {
            Bytes body = Bytes.of().text("MQTT").add(level, flags).two(keepAliveSeconds);
            if (level == 5) body.sized(properties);
            return body.text(clientId).raw(will.array()).raw(login.array()).packet(0x10);
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private final Queue<Packet> early = new ArrayDeque<>();
    private boolean isV5 = true;
    private int lastId;
    private @Nullable Packet connAck;

    public MqttSocket(Socket socket) {
        this.socket = socket;
        try {
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public static Options client(String clientId) {
        return new Options(clientId);
    }

    public static MqttSocket open(int port) {
        try {
            return new MqttSocket(new Socket(InetAddress.getLoopbackAddress(), port));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public Packet tryConnect(Options options) {
        isV5 = options.level == 5;
        connAck = write(options.packet()).read();
        return connAck;
    }

    public MqttSocket connect(Options options) {
        Packet ack = tryConnect(options);
        assertThat(List.of(ack.type, ack.code())).as("%s", ack).containsExactly(Packet.CONNACK, 0);
        return this;
    }

    public Packet connAck() {
        assertThat(connAck).isNotNull();
        return connAck;
    }

    /** @param options the QoS, with the further options of version 5 in their bits */
    public Packet trySubscribe(String filter, int options, Bytes properties) {
        write(withProperties(Bytes.of().two(nextId()), properties)
                .text(filter)
                .add(options)
                .packet(0x82));
        return response();
    }

    public MqttSocket subscribe(String filter, int options) {
        Packet ack = trySubscribe(filter, options, Bytes.of());
        assertThat(ack.type).as("%s", ack).isEqualTo(Packet.SUBACK);
        assertThat(ack.code()).as("%s", ack).isLessThan(0x80);
        return this;
    }

    public Packet unsubscribe(String filter) {
        return write(withProperties(Bytes.of().two(nextId()), Bytes.of())
                        .text(filter)
                        .packet(0xA2))
                .response();
    }

    /** @param flags the QoS times two, plus one for retain */
    public Bytes publishPacket(String topic, String payload, int flags, int id, Bytes properties) {
        Bytes body = Bytes.of().text(topic);
        if ((flags & 6) != 0) body.two(id);
        return withProperties(body, properties).raw(payload.getBytes(UTF_8)).packet(0x30 | flags);
    }

    /** Publishes at QoS 1, and returns the response. */
    public Packet tryPublish(String topic, String payload, Bytes properties) {
        return write(publishPacket(topic, payload, 2, nextId(), properties)).response();
    }

    public MqttSocket publish(String topic, String payload) {
        return publish(topic, payload, 1, false);
    }

    /** Completes the flow of the QoS. */
    public MqttSocket publish(String topic, String payload, int qos, boolean retain) {
        int id = nextId();
        write(publishPacket(topic, payload, qos << 1 | (retain ? 1 : 0), id, Bytes.of()));
        if (qos > 0) expect(qos == 1 ? Packet.PUBACK : Packet.PUBREC, id);
        if (qos == 2) acknowledge(Packet.PUBREL, id).expect(Packet.PUBCOMP, id);
        return this;
    }

    public MqttSocket expect(int type, int id) {
        Packet next = response();
        assertThat(List.of(next.type, next.id, next.code())).as("%s", next).containsExactly(type, id, 0);
        return this;
    }

    public MqttSocket acknowledge(int type, int id) {
        return write(Bytes.of().two(id).packet(type << 4 | (type == Packet.PUBREL ? 2 : 0)));
    }

    /** The next message, which is not acknowledged. */
    public Packet message() {
        Packet next = early.isEmpty() ? read() : early.remove();
        assertThat(next.type).as("%s", next).isEqualTo(Packet.PUBLISH);
        return next;
    }

    /** The next messages, which are acknowledged. */
    public List<Packet> take(int count) {
        List<Packet> all = new ArrayList<>();
        while (all.size() < count) {
            Packet next = message();
            all.add(next);
            if (next.qos() == 1) acknowledge(Packet.PUBACK, next.id);
            if (next.qos() == 2)
                acknowledge(Packet.PUBREC, next.id)
                        .expect(Packet.PUBREL, next.id)
                        .acknowledge(Packet.PUBCOMP, next.id);
        }
        return all;
    }

    public List<String> payloads(int count) {
        return take(count).stream().map(packet -> packet.payload).toList();
    }

    /** The next packet that is not a message. */
    public Packet response() {
        Packet next = read();
        for (; next.type == Packet.PUBLISH; next = read()) early.add(next);
        return next;
    }

    /** The messages that have arrived before the response to a ping. */
    public List<Packet> arrived() {
        assertThat(write(Bytes.of(0xC0, 0)).response().type).isEqualTo(Packet.PINGRESP);
        return List.copyOf(early);
    }

    /** Sends DISCONNECT, and waits until the node has closed the connection. */
    public void disconnect() {
        assertThat(write(Bytes.of(0xE0, 0)).response().type).isEqualTo(Packet.CLOSED);
        close();
    }

    public MqttSocket write(Bytes bytes) {
        return write(bytes.array());
    }

    public synchronized MqttSocket write(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return this;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A packet of the type {@link Packet#CLOSED} at the end of the connection. */
    public Packet read() {
        try {
            int first = in.readUnsignedByte();
            int length = 0;
            for (int shift = 0, next = 0x80; next >= 0x80; shift += 7) {
                next = in.readUnsignedByte();
                length |= (next & 0x7F) << shift;
            }
            byte[] body = new byte[length];
            in.readFully(body);
            return new Packet(first, ByteBuffer.wrap(body), isV5);
        } catch (SocketTimeoutException silent) {
            throw new AssertionError("the node has sent nothing", silent);
        } catch (IOException closed) {
            return new Packet(Packet.CLOSED << 4, ByteBuffer.allocate(0), isV5);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Bytes withProperties(Bytes body, Bytes properties) {
        return isV5 ? body.sized(properties) : body;
    }

    private int nextId() {
        lastId = lastId % 0xFFFF + 1;
        return lastId;
    }
}

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * MQTT 3.1.1 clients on one thread, for any broker. Messages have 100 bytes. With several ports, separated by commas, the clients take them in turn.
 *
 * <pre>
 * Mqtt PORT publish MESSAGES     100 publishers at QoS 1, each with one message outstanding; prints messages a second
 * Mqtt PORT fan-in MESSAGES      the same, with one subscriber at QoS 1 that gets them all
 * Mqtt PORT fan-out DELIVERIES   one publisher, 1,000 subscribers at QoS 0, one message at a time; prints deliveries a second
 * Mqtt PORT clean DELIVERIES     the same at QoS 1
 * Mqtt PORT sessions DELIVERIES  the same at QoS 1, with persistent sessions
 * Mqtt PORT connect CLIENTS      persistent sessions connect at once and subscribe; prints the seconds, and stays until its input ends
 * Mqtt PORT fleet DEVICES        each device connects, subscribes, retains a message and leaves, 500 at a time; prints the seconds
 * </pre>
 */
public final class Mqtt {

    private static final int CONNACK = 2;
    private static final int PUBLISH = 3;
    private static final int PUBACK = 4;
    private static final int SUBACK = 9;
    private static final byte[] PAYLOAD = new byte[100];
    private static final int PUBLISHERS = 100;

    /** Publishers wait while their subscriber is so far behind. */
    private static final int UNDELIVERED_MAX = 500;

    private final Selector selector = Selector.open();
    private final int[] ports;
    private int connections;
    private final long[] received = new long[16];
    private final ByteBuffer acknowledgements = ByteBuffer.allocate(4096);
    private final Queue<Client> idlePublishers = new ArrayDeque<>();
    private BooleanSupplier mayPublish = () -> false;
    private long published;
    private boolean leavesAtPubAck;

    private final class Client {
        final SocketChannel channel = SocketChannel.open();
        ByteBuffer input = ByteBuffer.allocate(1024);
        final byte[] hello;
        final byte[] message;

        /** @param filter null for a publisher */
        Client(String id, boolean isPersistent, String filter, int qos) throws IOException {
            ByteArrayOutputStream first = new ByteArrayOutputStream();
            first.write(packet(0x10, text("MQTT"), new byte[] {4, (byte) (isPersistent ? 0 : 2), 2, 0}, text(id)));
            if (filter != null) first.write(packet(0x82, new byte[] {0, 1}, text(filter), new byte[] {(byte) qos}));
            hello = first.toByteArray();
            message = filter == null ? packet(0x32, text("load/" + id), new byte[] {0, 1}, PAYLOAD)
                    : packet(0x33, text(id + "/state"), new byte[] {0, 2}, PAYLOAD);
            channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT, this);
            InetSocketAddress server = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[connections++ % ports.length]);
            if (channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(server)) greet();
        }

        void greet() throws IOException {
            channel.finishConnect();
            channel.keyFor(selector).interestOps(SelectionKey.OP_READ);
            write(hello);
        }

        void write(byte[] bytes) throws IOException {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) channel.write(rest);
        }

        /** All packets that these clients get are shorter than 128 bytes. */
        void read() throws IOException {
            if (channel.read(input) < 0) throw new IOException("the broker has closed a connection");
            input.flip();
            while (input.remaining() >= 2 && input.remaining() >= 2 + input.get(input.position() + 1)) {
                int firstByte = input.get() & 0xFF;
                int type = firstByte >> 4;
                int end = input.get() + input.position();
                if (type == CONNACK && input.get(end - 1) != 0) throw new IOException("the broker has refused a connection");
                if (type == PUBLISH && (firstByte & 2) != 0) acknowledgements.putShort((short) 0x4002).putShort(input.getShort(end - PAYLOAD.length - 2));
                input.position(end);
                received[type]++;
                if (type == SUBACK && leavesAtPubAck) write(message);
                // A reset leaves no port in TIME_WAIT.
                if (type == PUBACK && leavesAtPubAck) channel.setOption(StandardSocketOptions.SO_LINGER, 0).close();
                if (type == PUBACK && !leavesAtPubAck) idlePublishers.add(this);
            }
            input.compact();
            for (acknowledgements.flip(); acknowledgements.hasRemaining(); ) channel.write(acknowledgements);
            acknowledgements.clear();
        }
    }

    private Mqtt(String ports) throws IOException {
        this.ports = Arrays.stream(ports.split(",")).mapToInt(Integer::parseInt).toArray();
    }

    public static void main(String[] arguments) throws IOException {
        Mqtt load = new Mqtt(arguments[0]);
        int count = Integer.parseInt(arguments[2]);
        switch (arguments[1]) {
            case "publish" -> load.publish(count, false);
            case "fan-in" -> load.publish(count, true);
            case "fan-out" -> load.fanOut(count, "fan", false, 0);
            case "clean" -> load.fanOut(count, "clean", false, 1);
            case "sessions" -> load.fanOut(count, "kept", true, 1);
            case "fleet" -> load.fleet(count);
            default -> load.connect(count);
        }
    }

    private void publish(int messages, boolean hasSubscriber) throws IOException {
        for (int number = 0; number < PUBLISHERS; number++) idlePublishers.add(new Client("p" + number, false, null, 0));
        runUntil(() -> received[CONNACK] == PUBLISHERS);
        if (hasSubscriber) new Client("all", false, "load/#", 1).input = ByteBuffer.allocate(64 << 10);
        runUntil(() -> !hasSubscriber || received[SUBACK] == 1);
        long start = System.nanoTime();
        int arrived = hasSubscriber ? PUBLISH : PUBACK;
        mayPublish = () -> published < messages && published - received[arrived] < UNDELIVERED_MAX;
        publishMore();
        runUntil(() -> received[PUBACK] >= messages && received[arrived] >= messages);
        System.out.printf("%.0f%n", messages * 1e9 / (System.nanoTime() - start));
    }

    private void publishMore() throws IOException {
        for (; !idlePublishers.isEmpty() && mayPublish.getAsBoolean(); published++) {
            Client publisher = idlePublishers.remove();
            publisher.write(publisher.message);
        }
    }

    private void fanOut(int deliveries, String name, boolean isPersistent, int qos) throws IOException {
        int subscribers = 1000;
        for (int number = 0; number < subscribers; number++) new Client(name + number, isPersistent, "load/" + name, qos);
        Client publisher = new Client(name, false, null, 0);
        runUntil(() -> received[SUBACK] == subscribers && received[CONNACK] > subscribers);
        long start = System.nanoTime();
        received[PUBLISH] = 0; // a resumed session may have got a message again
        while (received[PUBLISH] < deliveries) {
            long goal = received[PUBLISH] + subscribers;
            publisher.write(publisher.message);
            runUntil(() -> received[PUBLISH] >= goal);
        }
        System.out.printf("%.0f%n", deliveries * 1e9 / (System.nanoTime() - start));
    }

    private void connect(int clients) throws IOException {
        long start = System.nanoTime();
        for (int number = 0; number < clients; number++) {
            new Client("device-" + number, true, "devices/" + number + "/commands", 1);
            if (number % 100 == 0) handle(selector.selectNow());
        }
        runUntil(() -> received[SUBACK] == clients);
        System.out.printf("%.1f%n", (System.nanoTime() - start) / 1e9);
        System.in.readAllBytes();
    }

    private void fleet(int devices) throws IOException {
        long start = System.nanoTime();
        leavesAtPubAck = true;
        for (int number = 0; number < devices; number++) {
            int gone = number - 500;
            runUntil(() -> received[PUBACK] > gone);
            new Client("device-" + number, true, "devices/" + number + "/commands", 1);
        }
        runUntil(() -> received[PUBACK] == devices);
        System.out.printf("%.1f%n", (System.nanoTime() - start) / 1e9);
    }

    private void runUntil(BooleanSupplier isDone) throws IOException {
        while (!isDone.getAsBoolean()) if (!handle(selector.select(60_000))) throw new IOException("the broker is silent");
    }

    private boolean handle(int ready) throws IOException {
        for (SelectionKey key : selector.selectedKeys()) {
            Client client = (Client) key.attachment();
            if (key.isConnectable()) client.greet();
            else client.read();
            publishMore();
        }
        selector.selectedKeys().clear();
        return ready > 0;
    }

    private static byte[] text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return ByteBuffer.allocate(2 + bytes.length).putShort((short) bytes.length).put(bytes).array();
    }

    private static byte[] packet(int firstByte, byte[]... fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {(byte) firstByte, 0});
        for (byte[] field : fields) out.writeBytes(field);
        byte[] packet = out.toByteArray();
        packet[1] = (byte) (packet.length - 2);
        return packet;
    }
}

package akkord.protocol.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.websocket.WebSocketEndpoint;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A listener on real sockets, with a door that greets each client with its address and then echoes. */
@Timeout(120)
class DoorListenerTest {

    private static final String PROXIED = "PROXY TCP4 192.0.2.7 192.0.2.1 4711 1883\r\n";
    private static final String VERSION_2 = "0d0a0d0a000d0a515549540a";

    /** With the sample key of RFC 6455. */
    private static final String UPGRADE =
            "GET /any HTTP/1.1\r\nHost: node:1\r\nupgrade: WebSocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

    /** Fits the kernel's buffer, so that the client's close arrives behind it. */
    private static final int LEFT_BYTES = 40_000;

    private final MemoryBudget memory = MemoryBudget.unlimited();
    private final BlockingQueue<DoorConnection> accepted = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private int perAddressMax = 100;
    private DoorListener listener;

    @AfterEach
    void everyConnectionGivesItsMemoryBack() throws IOException {
        for (Socket socket : sockets) socket.close();
        listener.unbind()
                .thenCompose(unbound -> listener.drain())
                .toCompletableFuture()
                .join();
        assertThat(memory.held(Pool.DOOR_CONNECTIONS) + memory.held(Pool.DOOR_UNSENT))
                .isZero();
    }

    @Test
    void whileMemoryIsShortAClosedSocketsBytesWaitInTheKernel() throws Exception {
        try (MemoryAccount others = memory.open(Pool.RECEIVING)) {
            others.set(memory.limits().max(Pool.RECEIVING));
            PausedDoor door = closeWhilePaused(LEFT_BYTES);
            door.firstRead.get();
            EventLoop loop = door.connection.channel().eventLoop();

            assertThat(loop.submit(() -> door.bytes).get()).isLessThanOrEqualTo(IncomingFrame.UNCOUNTED_BYTES_MAX);

            loop.execute(() -> door.connection.setPaused(door, false));
            assertThat(door.bytesAtEnd.get()).isEqualTo(LEFT_BYTES);
        }
    }

    @Test
    void whileMemoryIsShortTheCloseOfAnEmptySocketIsNoticed() throws Exception {
        try (MemoryAccount others = memory.open(Pool.RECEIVING)) {
            others.set(memory.limits().max(Pool.RECEIVING));

            assertThat(closeWhilePaused(0).bytesAtEnd.get()).isZero();
        }
    }

    @Test
    void withPlentyOfMemoryAClosedSocketIsReadToItsEnd() throws Exception {
        assertThat(closeWhilePaused(LEFT_BYTES).bytesAtEnd.get()).isEqualTo(LEFT_BYTES);
    }

    @Test
    void thePortsOfOneProtocolShareTheLimitOfConnections() throws IOException {
        perAddressMax = 2;
        listen("", "A", "B");
        expect(connect(0, "a"), "127.0.0.1;a");
        expect(connect(1, "b"), "127.0.0.1;b");
        assertThat(rest(connect(0, ""))).isEmpty();
    }

    @Test
    void theHttpPortGetsTheWebSocketOnlyFromAPortWithItsRules() {
        listen("", "A", "GRPC+ws", "GRPC+proxy");
        assertThat(listener.httpEndpoint()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"A", "A+ws", "A+proxy"})
    void aSilentClientIsDisconnected(String name) throws IOException {
        listen("akkord.authentication.timeout = 50 ms", name);
        assertThat(rest(connect(0, ""))).isIn("", "127.0.0.1;");
    }

    @Test
    void bothVersionsOfTheProxyHeaderNameTheClient() throws Exception {
        listen("", "A+proxy");
        expect(connect(0, PROXIED + "x"), "192.0.2.7;x");
        assertThat(accepted.take().remote().getPort()).isEqualTo(4711);
        expect(connect(0, "PROXY TCP6 2001:db8::7 ::1 1 2\r\nx"), "2001:db8:0:0:0:0:0:7;x");
        expect(connect(0, "PROXY UNKNOWN\r\nx"), "127.0.0.1;x");
        String withExtension = hex(VERSION_2 + "21 11 0010 c0000208 c0000201 0001 0002 ea000101");
        expect(connect(0, withExtension + "x"), "192.0.2.8;x");
        expect(connect(0, hex(VERSION_2 + "20 00 0000") + "x"), "127.0.0.1;x");
        expect(connect(0, PROXIED + PROXIED), "192.0.2.7;" + PROXIED);
    }

    @Test
    void behindAProxyTheLimitOfAnAddressIsTheClients() throws IOException {
        perAddressMax = 1;
        listen("", "A+proxy");
        expect(connect(0, PROXIED), "192.0.2.7;");
        expect(connect(0, PROXIED.replace(".7", ".8")), "192.0.2.8;");
        assertThat(rest(connect(0, PROXIED))).isEmpty();
    }

    @Test
    void aConnectionWithoutAValidProxyHeaderNeverReachesTheDoor() throws IOException {
        listen("", "A+proxy");
        for (String wrong : List.of(
                "AMQP",
                "PROXY TCP4 localhost 192.0.2.1 1 2\r\n",
                "PROXY " + "x".repeat(200),
                hex(VERSION_2 + "21 11 0001 00")))
            assertThat(rest(connect(0, wrong))).as(wrong).isEmpty();
        assertThat(accepted).isEmpty();
    }

    @Test
    void onlyATrustedProxyAtAProxiedPortMayNameAClient() throws IOException {
        listen("akkord.doors.trusted-proxies = [\"192.0.2.0/24\"]", "A+proxy", "A");
        assertThat(rest(connect(0, PROXIED))).isEmpty();
        expect(connect(1, PROXIED), "127.0.0.1;" + PROXIED);
    }

    @Test
    void theJdksWebSocketGetsMessagesOfEachSizeAndACloseAtTheStop() throws Exception {
        listen("", "A+ws");
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("other", "echo")
                .buildAsync(URI.create("ws://127.0.0.1:" + listener.boundPorts().get(0)), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
                        events.add(part.toString());
                        from.request(1);
                        return null;
                    }

                    @Override
                    public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
                        events.add("closed with " + status);
                        return null;
                    }
                })
                .join();
        assertThat(socket.getSubprotocol()).isEqualTo("echo");
        expect(events, "127.0.0.1;");
        DoorConnection door = accepted.take();
        for (int size : List.of(1, 125, 126, 65_535, 65_536, 300_001)) {
            String text = "abcdefg".repeat(size).substring(0, size);
            socket.sendBinary(ISO_8859_1.encode(text), true).join();
            expect(events, text);
            door.channel().writeAndFlush(Unpooled.copiedBuffer(text, ISO_8859_1));
            expect(events, text);
        }
        listener.unbind();
        expect(events, "closed with 1000");
    }

    @Test
    void aPayloadReachesTheDoorBeforeItsFrameIsComplete() throws IOException {
        listen("", "A+ws+proxy");
        Socket socket = webSocket(hex("82 ff 0000010000000000 01020304"));
        for (int i = 0; i < 6; i++) {
            socket.getOutputStream().write('a' ^ (i % 4 + 1));
            expect(socket, hex("81 01 61"));
        }
    }

    @Test
    void aPingInsideAMessageAndACloseAreAnswered() throws IOException {
        listen("", "A+ws+proxy");
        Socket socket = webSocket(hex("02 81 00000000 ff  89 81 00000000 07  80 81 00000000 61  88 80 00000000"));
        assertThat(rest(socket)).isEqualTo(hex("82 01 ff  8a 01 07  81 01 61  88 02 03e8"));
    }

    @Test
    void anInvalidFrameClosesTheWebSocket() throws IOException {
        listen("", "A+ws+proxy");
        for (String frame : List.of(
                "82 01 61",
                "c2 80 00000000",
                "83 80 00000000",
                "80 80 00000000",
                "09 80 00000000",
                "89 fe 007e 00000000",
                "82 ff ffffffffffffffff 00000000",
                "02 80 00000000 82 80 00000000"))
            assertThat(rest(webSocket(hex(frame)))).as(frame).isEqualTo(hex("88 02 03ea"));
    }

    @Test
    void aWebSocketPortRefusesOtherRequestsAndPagesOfOtherSites() throws IOException {
        listen("akkord.http.allowed-origins = [\"https://shop.example\"]", "A+ws");
        expect(connect(0, "GET /metrics HTTP/1.1\r\n\r\n"), "HTTP/1.1 426");
        expect(connect(0, "AMQP"), "HTTP/1.1 426");
        expect(connect(0, with("Cookie: " + "x".repeat(9000))), "HTTP/1.1 431");
        expect(connect(0, with("Sec-WebSocket-Protocol: other")), "HTTP/1.1 400");
        expect(connect(0, with("Origin: https://other.example")), "HTTP/1.1 403");
        expect(connect(0, with("Origin: http://node:1").replace("node", "other.example")), "HTTP/1.1 421");
        assertThat(accepted).isEmpty();
        expect(connect(0, with("Origin: https://shop.example")), "HTTP/1.1 101");
        expect(connect(0, with("Origin: http://node:1")), "HTTP/1.1 101");
    }

    private static String with(String header) {
        return UPGRADE.strip() + "\r\n" + header + "\r\n\r\n";
    }

    private Socket webSocket(String frames) throws IOException {
        Socket socket = connect(0, PROXIED + UPGRADE + frames);
        expect(socket, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n");
        expect(socket, "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n" + hex("81 0a") + "192.0.2.7;");
        return socket;
    }

    private void listen(String settings, String... names) {
        Config config = ConfigFactory.parseString("akkord.authentication.timeout = 1 h\n" + settings)
                .withFallback(ConfigFactory.defaultReference());
        List<DoorPort.Binding> bindings = Stream.of(names)
                .map(name -> new DoorPort.Binding(
                        ListenerUrl.parse(name + "://:0", "127.0.0.1"),
                        new InetSocketAddress("127.0.0.1", 0),
                        ListenerSecurity.OPEN))
                .toList();
        ConnectionCounts counts = new ConnectionCounts(100, perAddressMax, Map.of());
        listener = new DoorListener(
                new DoorPort(
                        "ECHO", bindings, "node", QuotaLedger.NONE, memory, new ClientRoster(), () -> counts, config),
                this::echo);
        listener.overWebSocket(List.of("echo"), WebSocketEndpoint.MessageType.TEXT_IF_VALID);
        listener.bind().toCompletableFuture().join();
    }

    /** Only epoll notices the close of a paused connection. */
    private PausedDoor closeWhilePaused(int sentBytes) throws Exception {
        assumeTrue(Epoll.isAvailable(), "needs epoll");
        listen("", "A");
        Socket socket = connect(0, "");
        expect(socket, "127.0.0.1;");
        PausedDoor door = new PausedDoor(accepted.take());
        door.connection.channel().eventLoop().submit(door::begin).get();
        socket.getOutputStream().write(new byte[sentBytes]);
        socket.close();
        return door;
    }

    private static final class PausedDoor extends ChannelInboundHandlerAdapter {
        final DoorConnection connection;
        final CompletableFuture<Void> firstRead = new CompletableFuture<>();
        final CompletableFuture<Long> bytesAtEnd = new CompletableFuture<>();
        long bytes;

        PausedDoor(DoorConnection connection) {
            this.connection = connection;
        }

        void begin() {
            connection.channel().pipeline().addFirst(this);
            connection.setPaused(this, true);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            bytes += ((ByteBuf) message).readableBytes();
            ((ByteBuf) message).release();
            firstRead.complete(null);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            bytesAtEnd.complete(bytes);
        }
    }

    private void echo(DoorConnection connection) {
        accepted.add(connection);
        connection
                .channel()
                .writeAndFlush(Unpooled.copiedBuffer(connection.address().getHostAddress() + ";", ISO_8859_1));
        connection.channel().pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                context.writeAndFlush(bytes);
            }
        });
    }

    private Socket connect(int index, String sent) throws IOException {
        Socket socket = new Socket("127.0.0.1", listener.boundPorts().get(index));
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        socket.getOutputStream().write(sent.getBytes(ISO_8859_1));
        return socket;
    }

    private static void expect(Socket socket, String expected) throws IOException {
        assertThat(socket.getInputStream().readNBytes(expected.length()))
                .asString(ISO_8859_1)
                .isEqualTo(expected);
    }

    private static void expect(BlockingQueue<String> parts, String expected) throws InterruptedException {
        StringBuilder all = new StringBuilder();
        while (all.length() < expected.length()) all.append(parts.take());
        assertThat(all).hasToString(expected);
    }

    /** Reads until the listener has closed the connection. */
    private static String rest(Socket socket) throws IOException {
        try {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        } catch (SocketException reset) {
            return "";
        }
    }

    private static String hex(String digits) {
        return new String(HexFormat.of().parseHex(digits.replace(" ", "")), ISO_8859_1);
    }
}

package akkord.protocol.door.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.health.v1.HealthCheckRequest;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.SecurityChange;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a connection may cost before it has said who it is. The idle time-out is off, so that nothing else closes one. */
class ConnectionBoundsTest {
    private static final String PREFACE = HexFormat.of().formatHex("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int CONTINUATION = 9;
    private static final int UNKNOWN = 77;

    private static SecuredDoor door;
    private static SecuredDoor.Client admin;

    @BeforeAll
    static void open() {
        door = new SecuredDoor("SASL_PLAINTEXT", Map.of(), """
                akkord.grpc.connections { header-block-size-max = 4 KiB, unauthenticated-size-max = 16 KiB, unauthenticated-max = 4, handshake-timeout = 200 ms }
                akkord.grpc.server { idle-timeout = infinite, http2.ping-interval = 0 s, http2.ping-timeout = 0 s }
                """);
        admin = door.user("admin");
        admin.topics();
    }

    @AfterEach
    void othersAreServed() {
        assertThat(admin.topics()).isNotEmpty();
    }

    @AfterAll
    static void close() throws Exception {
        door.close();
    }

    private static Socket connect(String from) throws IOException {
        Socket socket = new Socket("127.0.0.1", door.running.door.port(), InetAddress.getByName(from), 0);
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(RunningDoor.SECONDS_MAX));
        return socket;
    }

    private static byte[] frame(int type, int length) {
        return ByteBuffer.allocate(9 + length)
                .putInt(length << 8 | type)
                .put((byte) 0)
                .putInt(type == SETTINGS ? 0 : 1)
                .array();
    }

    /** A time-out is thrown if it stays open. */
    private static void assertClosedAfter(boolean isUpgraded, byte[] first, byte[] repeated, int times)
            throws IOException {
        try (Socket socket = connect("127.0.0.1")) {
            OutputStream out = socket.getOutputStream();
            if (isUpgraded) assertThat(offerUpgrade(socket, "AAMAAABk")).startsWith("HTTP/1.1 101");
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
            out.write(frame(SETTINGS, 0));
            assertThat(socket.getInputStream().read()).isNotNegative();
            assertThatThrownBy(() -> {
                        out.write(first);
                        for (int i = 0; i < times; i++) out.write(repeated);
                        socket.getInputStream().readAllBytes();
                        throw new SocketException("closed in order");
                    })
                    .isInstanceOf(SocketException.class);
        }
    }

    private static String offerUpgrade(Socket socket, String settings) throws IOException {
        return offerUpgrade(socket, "GET / HTTP/1.1", settings, "");
    }

    /** @return the head of the answer */
    private static String offerUpgrade(Socket socket, String request, String settings, String body) throws IOException {
        String offer = request + "\r\nHost: localhost\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
                + "HTTP2-Settings: " + settings + "\r\n\r\n" + body;
        socket.getOutputStream().write(offer.getBytes(UTF_8));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) head.append((char) in.readByte());
        return head.toString();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try (socket) {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    @ParameterizedTest(name = "upgraded: {0}")
    @ValueSource(booleans = {false, true})
    void aHeaderBlockWithoutEndClosesItsConnection(boolean isUpgraded) throws IOException {
        assertClosedAfter(isUpgraded, frame(HEADERS, 100), frame(CONTINUATION, 1000), 5);
    }

    @ParameterizedTest(name = "upgraded: {0}")
    @ValueSource(booleans = {false, true})
    void soDoManyBytesWithoutCredentials(boolean isUpgraded) throws IOException {
        assertClosedAfter(isUpgraded, new byte[0], frame(UNKNOWN, 1000), 300);
    }

    @Test
    void anUpgradeWithSettingsThatCannotBeReadIsAnsweredInTheOldProtocol() throws IOException {
        try (Socket socket = connect("127.0.0.1")) {
            assertThat(offerUpgrade(socket, "AAM")).startsWith("HTTP/1.1 415");
        }
    }

    @Test
    void theRequestThatOfferedTheUpgradeIsAnsweredThoughAnotherBeginsMeanwhile() throws IOException {
        String noSettings = "000000040000000000";
        String getOnStream3 = "000003010500000003828684";
        try (Socket socket = connect("127.0.0.1")) {
            assertThat(offerUpgrade(socket, "AAMAAABk")).startsWith("HTTP/1.1 101");

            socket.getOutputStream().write(HexFormat.of().parseHex(PREFACE + noSettings + getOnStream3));

            assertThat(List.of(next(HEADERS, socket).stream(), next(HEADERS, socket).stream()))
                    .containsExactlyInAnyOrder(1, 3);
        }
    }

    /** Akka HTTP holds two frames for each stream whose client does not read. */
    @Test
    void framesStaySmallThoughTheClientAllowsLargeOnes() throws IOException {
        admin.produce(DoorCalls.one("large", "x".repeat(40_000)));
        byte[] fetch = FetchRequest.newBuilder()
                .addPartitions(PartitionFetch.newBuilder()
                        .setTopic("large")
                        .setStart(Start.newBuilder().setOffset(0)))
                .build()
                .toByteArray();
        String call = "POST /akkord.v1.Fetch/Fetch HTTP/1.1\r\nContent-Type: application/grpc\r\nContent-Length: "
                + (5 + fetch.length) + "\r\nAuthorization: "
                + SecuredDoor.basic("admin", SecuredDoor.PASSWORD).get("authorization");
        String body = "\0\0\0\0" + (char) fetch.length + new String(fetch, UTF_8);
        String framesOfAMegabyte = "000500100000";
        try (Socket socket = connect("127.0.0.1")) {
            assertThat(offerUpgrade(socket, call, "AAUAEAAA", body)).startsWith("HTTP/1.1 101");

            socket.getOutputStream().write(HexFormat.of().parseHex(PREFACE + "000006040000000000" + framesOfAMegabyte));

            assertThat(next(DATA, socket).length()).isEqualTo(16_384);
        }
    }

    private record Frame(int stream, int length) {}

    private static Frame next(int type, Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            Frame frame = new Frame(in.readInt(), lengthAndType >>> 8);
            in.skipNBytes(frame.length());
            if ((lengthAndType & 0xff) == type) return frame;
        }
    }

    @Test
    void checksOfHealthMayGoOnBeyondThatBound() {
        var probe = door.client(InsecureChannelCredentials.create(), Map.of());
        var request =
                HealthCheckRequest.newBuilder().setService("x".repeat(3000)).build();
        for (int i = 0; i < 12; i++)
            SecuredDoor.assertRefused(
                    () -> probe.call("grpc.health.v1.Health/Check", request, request),
                    Status.Code.NOT_FOUND,
                    "no service");
        probe.channel().shutdownNow();
    }

    @Test
    void silentConnectionsOfOneAddressPushOutOnlyEachOther() throws IOException {
        List<Socket> crowd = new ArrayList<>();
        try (Socket slow = connect("127.0.0.2")) {
            for (int i = 0; i < 8; i++) crowd.add(connect("127.0.0.3"));
            assertThat(isClosed(crowd.get(3))).isTrue();
            slow.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(slow.getInputStream().readNBytes(8)).asString(UTF_8).isEqualTo("HTTP/1.1");
        } finally {
            for (Socket socket : crowd) socket.close();
        }
    }

    @Test
    void aConnectionFarAboveTheQuotaOfItsAddressIsClosed() throws IOException {
        QuotaEntity address = new QuotaEntity(null, null, new QuotaEntity.Name("127.0.0.4"));
        door.running.node.change(SecurityChange.ofQuotas(
                List.of(new ClientQuota(address, Map.of(QuotaKind.CONNECTION_CREATION_RATE, 1.0)))));
        connect("127.0.0.4").close();
        connect("127.0.0.4").close();
        assertThat(isClosed(connect("127.0.0.4"))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"18446744073709551621", "0 5", ""})
    void aLengthThatIsNoPlainNumberIsRefusedAndItsBodyIsNoRequest(String length) throws IOException {
        try (Socket socket = connect("127.0.0.1")) {
            String head = "GET / HTTP/1.1\r\nHost: localhost\r\n";
            socket.getOutputStream()
                    .write((head + "Content-Length: " + length + "\r\n\r\n12345" + head + "Connection: close\r\n\r\n")
                            .getBytes(UTF_8));
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .startsWith("HTTP/1.1 400")
                    .containsOnlyOnce("HTTP/1.1");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aWindowThatOverflowsIsAFlowControlError(int streamId) throws IOException {
        int goAway = 7;
        int flowControlError = 3;
        // the frames arrive together, before the stream has a response
        String settings = "000006 04 00 00000000 0004 00000000";
        String get = "000012 01 05 00000001 8286 0403 2f7631 0109 6c6f63616c686f7374";
        String update = "000004 08 00 %08x 7fffffff".formatted(streamId);
        try (Socket socket = connect("127.0.0.1")) {
            socket.getOutputStream()
                    .write(HexFormat.of().parseHex((PREFACE + settings + get + update + update).replace(" ", "")));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int head = in.readInt(); (head & 0xff) != goAway; head = in.readInt()) in.skipNBytes(5 + (head >>> 8));
            in.skipNBytes(9);
            assertThat(in.readInt()).isEqualTo(flowControlError);
        }
    }
}

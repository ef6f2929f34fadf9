package akkord.protocol.door.kafka.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.call.CallKind;
import akkord.protocol.call.CallLinks;
import akkord.protocol.call.NodeCalls;
import akkord.protocol.door.kafka.connection.CallFrames;
import akkord.protocol.door.kafka.connection.ConnectionSettings;
import akkord.protocol.door.kafka.connection.Listener;
import akkord.protocol.door.kafka.connection.ListenerPort;
import akkord.protocol.door.kafka.connection.ListenerSettings;
import akkord.protocol.door.kafka.connection.Page;
import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.connection.SaslRequests;
import akkord.protocol.door.kafka.connection.Services;
import akkord.protocol.door.kafka.connection.TransferCounters;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.net.ConnectionCounts;
import akkord.protocol.net.Transport;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.roster.ClientRoster;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.security.authentication.ClusterSecret;
import akkord.protocol.security.listener.ListenerSecurity;
import akkord.protocol.time.Stages;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 2 makes short calls to a real listener of node 1, whose handler leaves the answers to the test. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KafkaCallLinksTest {

    private static final int CALLER = 2;
    private static final int REQUEST_BYTES_MAX = 100_000;
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final byte[] TOO_LARGE = new byte[CallFrames.PAYLOAD_BYTES_MAX + 1];

    private record Asked(String request, CompletableFuture<Optional<byte[]>> answer) {
        void respond(String response) {
            answer.complete(Optional.of(response.getBytes(UTF_8)));
        }
    }

    private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final List<Listener> listeners = new ArrayList<>();
    private final List<KafkaCallLinks> callers = new ArrayList<>();

    @AfterEach
    void stop() {
        callers.forEach(KafkaCallLinks::close);
        listeners.forEach(Listener::close);
    }

    @Test
    void aCallThatWaitsHoldsUpNoOther() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);
        CallLinks links = connected(node, ListenerSecurity.OPEN);

        var slow = call(links, node, "slow");
        var quick = call(links, node, "quick");
        Asked first = asked.take();
        Asked second = asked.take();
        second.respond("to " + second.request);

        assertThat(text(quick)).hasValue("to quick");
        assertThat(slow).isNotDone();
        first.respond("to " + first.request);
        assertThat(text(slow)).hasValue("to slow");
    }

    @Test
    void whatIsTooLargeUnknownOrFailsIsDeclinedAndTheConnectionStays() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);
        CallLinks links = connected(node, ListenerSecurity.OPEN);
        var waiting = call(links, node, "waiting");
        Asked held = asked.take();

        assertThat(links.call(node, CallKind.APPEND, new byte[REQUEST_BYTES_MAX], LONG)
                        .get())
                .isEmpty();
        assertThat(links.call(node, CallKind.MQTT_SHARDS, new byte[0], LONG).get())
                .isEmpty();
        var swelling = call(links, node, "swell");
        asked.take().answer.complete(Optional.of(TOO_LARGE));
        assertThat(swelling.get()).isEmpty();
        var failing = call(links, node, "fail");
        asked.take().answer.completeExceptionally(new IllegalStateException("not loaded"));
        assertThat(failing.get()).isEmpty();

        held.respond("x".repeat(CallFrames.PAYLOAD_BYTES_MAX));
        assertThat(waiting.get().orElseThrow()).hasSize(CallFrames.PAYLOAD_BYTES_MAX);
    }

    @Test
    void aCallThatIsCancelledTimesOutOrLosesItsCallerEndsAtTheHandler() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);
        KafkaCallLinks links = connected(node, ListenerSecurity.OPEN);

        var cancelled = call(links, node, "cancelled");
        Asked first = asked.take();
        cancelled.cancel(false);
        assertThatThrownBy(first.answer::get).isInstanceOf(CancellationException.class);

        var late = links.call(node, CallKind.APPEND, new byte[0], Duration.ofSeconds(1));
        assertThatThrownBy(asked.take().answer::get).isInstanceOf(CancellationException.class);
        assertThatThrownBy(late::get).hasCauseInstanceOf(TimeoutException.class);

        var abandoned = call(links, node, "abandoned");
        Asked last = asked.take();
        links.close();
        assertThatThrownBy(last.answer::get).isInstanceOf(CancellationException.class);
        assertThatThrownBy(abandoned::get).hasCauseInstanceOf(IOException.class);
        assertThat(call(links, node, "after the close").get()).isEmpty();
    }

    @Test
    void aCallThatWasSentFailsWithItsConnectionAndTheLinkComesBack() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);
        CallLinks links = connected(node, ListenerSecurity.OPEN);
        var sent = call(links, node, "may have been done");
        asked.take();

        listeners.get(0).close().toCompletableFuture().get();

        assertThatThrownBy(sent::get).hasCauseInstanceOf(IOException.class);
        assertThat(call(links, node, "never sent").get()).isEmpty();
        listen(node.kafkaPort(), ListenerSecurity.OPEN);
        awaitAnswer(links, node);
    }

    @Test
    void aLateCallerOfAFormerProcessLeavesThePresentOnesConnectionAlone() throws Exception {
        NodeImage former = listen(0, ListenerSecurity.OPEN);
        NodeImage present = image("second", former.kafkaPort()).withEpoch(former.epoch() + 1);
        CallLinks links = connected(present, ListenerSecurity.OPEN);
        var waiting = call(links, present, "waiting");
        Asked held = asked.take();

        assertThat(links.canCall(former)).isFalse();

        held.respond("still there");
        assertThat(text(waiting)).hasValue("still there");
    }

    @Test
    void aSilentNodeIsPingedAndThenGivenUp() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeImage node = image("first", frozen.getLocalPort());
            CallLinks links = caller(CALLER, ListenerSecurity.OPEN);
            assertThat(links.canCall(node)).isTrue();
            try (Socket socket = frozen.accept()) {
                DataInputStream in = new DataInputStream(socket.getInputStream());
                in.skipNBytes(in.readInt());
                write(socket, REQUEST_BYTES_MAX, CallFrames.PING);
                var waiting = call(links, node, "");

                assertThat(readType(in)).isEqualTo(CallKind.APPEND.code());
                assertThat(readType(in)).isEqualTo(CallFrames.PING);
                assertThatThrownBy(waiting::get).hasMessageContaining("has not responded");
            }
        }
    }

    @Test
    void withASecretOnlyANodeThatKnowsItMayCall() throws Exception {
        NodeImage node = listen(0, secured("s"));

        assertThat(call(caller(CALLER, ListenerSecurity.OPEN), node, "no secret")
                        .get())
                .isEmpty();
        assertThat(call(caller(CALLER, secured("x")), node, "another secret").get())
                .isEmpty();
        assertThat(asked).isEmpty();
        awaitAnswer(caller(CALLER, secured("s")), node);
    }

    @Test
    void withoutASecretOnlyTheClustersNodesMayCall() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);

        assertThat(call(caller(9, ListenerSecurity.OPEN), node, "a stranger").get())
                .isEmpty();
        assertThat(asked).isEmpty();
    }

    @Test
    void aMalformedFrameEndsItsConnection() throws Exception {
        NodeImage node = listen(0, ListenerSecurity.OPEN);
        try (Socket socket = new Socket(node.host(), node.kafkaPort())) {
            byte[] clientId = (Listener.FOLLOWERS_CLIENT_ID + CALLER).getBytes(UTF_8);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(14 + clientId.length)
                            .putInt(10 + clientId.length)
                            .putShort(ApiKeys.ENVELOPE.id)
                            .putShort((short) 0)
                            .putInt(0)
                            .putShort((short) clientId.length)
                            .put(clientId)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(readType(in)).isEqualTo(CallFrames.PING);
            write(socket, 0, CallFrames.PING);
            assertThat(readType(in)).isEqualTo(CallFrames.PING);

            write(socket, 1, CallFrames.RESPONSE);

            assertThat(in.read()).isEqualTo(-1);
        }
    }

    private static void write(Socket socket, long number, byte type) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(CallFrames.HEADER_BYTES);
        out.writeLong(number);
        out.writeByte(type);
    }

    private static byte readType(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt())[Long.BYTES];
    }

    private static CompletableFuture<Optional<byte[]>> call(CallLinks links, NodeImage node, String request) {
        return links.call(node, CallKind.APPEND, request.getBytes(UTF_8), CallLinks.FOREVER);
    }

    private static Optional<String> text(CompletableFuture<Optional<byte[]>> call) throws Exception {
        return call.get().map(bytes -> new String(bytes, UTF_8));
    }

    private KafkaCallLinks connected(NodeImage node, ListenerSecurity security) throws Exception {
        KafkaCallLinks links = caller(CALLER, security);
        awaitAnswer(links, node);
        return links;
    }

    /** Calls are rightly declined until there is a connection. */
    private static void awaitAnswer(CallLinks links, NodeImage node) throws Exception {
        CompletionStage<Optional<byte[]>> answer = Stages.retry(
                () -> links.call(node, CallKind.LOG_ENDS, new byte[0], LONG),
                (response, failure) -> failure == null && response.isEmpty(),
                Duration.ofMillis(20),
                LONG,
                Runnable::run);
        assertThat(answer.toCompletableFuture().get()).isPresent();
    }

    private KafkaCallLinks caller(int nodeId, ListenerSecurity security) {
        KafkaCallLinks links =
                new KafkaCallLinks(new KafkaCallLinks.Settings(Transport.of("auto"), 1, LONG), nodeId, security);
        callers.add(links);
        return links;
    }

    private static ListenerSecurity secured(String letter) {
        ListenerSecurity open = ListenerSecurity.OPEN;
        return new ListenerSecurity(
                open.name(),
                open.protocol(),
                open.tls(),
                open.engine(),
                open.authenticator(),
                Optional.of(ClusterSecret.of(letter.repeat(ClusterSecret.CHARS_MIN), Clock.systemUTC())),
                open.settings(),
                new AuthenticationBounds(LONG, 100, REQUEST_BYTES_MAX, 100, LONG));
    }

    private static NodeImage image(String incarnation, int port) {
        return new NodeImage(1, incarnation, "127.0.0.1", port, 0, 0, null, "test", NodeStatus.UP);
    }

    private NodeImage listen(int port, ListenerSecurity security) throws Exception {
        NodeCalls handlers = new NodeCalls();
        handlers.serve(CallKind.LOG_ENDS, request -> CompletableFuture.completedFuture(Optional.of(request)));
        handlers.serve(CallKind.APPEND, request -> {
            Asked call = new Asked(new String(request, UTF_8), new CompletableFuture<>());
            asked.add(call);
            return call.answer;
        });
        List<RequestRow> logins = SaslRequests.rows();
        Services services = new Services(
                key -> logins.stream()
                        .filter(row -> row.key().id == key)
                        .findFirst()
                        .orElse(null),
                Runnable::run,
                new NoPage(),
                new TransferCounters(),
                QuotaLedger.NONE,
                MemoryBudget.unlimited(),
                new ClientRoster(),
                node -> node == CALLER,
                handlers);
        ListenerSettings settings = new ListenerSettings(
                1,
                50,
                -1,
                -1,
                () -> new ConnectionCounts(100, 100, Map.of()),
                REQUEST_BYTES_MAX,
                LONG,
                REQUEST_BYTES_MAX,
                LONG,
                new ConnectionSettings(
                        REQUEST_BYTES_MAX, 1000, 8, REQUEST_BYTES_MAX, REQUEST_BYTES_MAX, 8192, LONG, LONG));
        ListenerPort at = new ListenerPort(new InetSocketAddress("127.0.0.1", port), security);
        Listener listener = Listener.bind(settings, services, Transport.of("auto"), List.of(at))
                .toCompletableFuture()
                .get();
        listeners.add(listener);
        return image("first", listener.port());
    }

    private record NoPage() implements Page {

        @Override
        public String html() {
            throw new AssertionError();
        }

        @Override
        public String sentence() {
            throw new AssertionError();
        }
    }
}

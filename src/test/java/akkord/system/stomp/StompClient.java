package akkord.system.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** A blocking STOMP client that shares no code with the door. Headers are written as {@code name:value}, and stay escaped. */
public final class StompClient implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 90_000;

    /** A frame of the node. */
    public record Received(String command, Map<String, String> headers, String body) {

        public String header(String name) {
            return headers.get(name);
        }
    }

    private final Socket socket;
    private final InputStream in;
    /** Messages that arrived while a receipt was awaited. */
    private final Queue<Received> messages = new ArrayDeque<>();

    private int receipts;

    public StompClient(Socket socket) {
        this.socket = socket;
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** Opens the socket, and sends nothing. */
    public static StompClient open(int port) {
        try {
            return new StompClient(new Socket("127.0.0.1", port));
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }

    /** Logs in with STOMP 1.2, unless the headers have another {@code accept-version}. */
    public StompClient connect(String... headers) {
        Received response = tryConnect(headers);
        assertThat(response.command()).as("%s", response).isEqualTo("CONNECTED");
        return this;
    }

    public Received tryConnect(String... headers) {
        return write(frame("CONNECT", "", with(headers, "accept-version:1.2", "host:/")))
                .read();
    }

    public static String frame(String command, String body, String... headers) {
        return command + "\n" + String.join("\n", with(headers, "")) + "\n" + body + "\0";
    }

    public StompClient write(String text) {
        return write(text.getBytes(UTF_8));
    }

    public StompClient write(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
            return this;
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** Sends a frame, and returns its RECEIPT or the ERROR. */
    public Received request(String command, String body, String... headers) {
        write(frame(command, body, with(headers, "receipt:" + ++receipts)));
        while (true) {
            Received next = read();
            if (!next.command().equals("MESSAGE")) return next;
            messages.add(next);
        }
    }

    /** Sends a frame without a body, and awaits its receipt. */
    public StompClient call(String command, String... headers) {
        return confirmed(request(command, "", headers));
    }

    public StompClient send(String destination, String body, String... headers) {
        return confirmed(request("SEND", body, with(headers, "destination:" + destination)));
    }

    /** The subscription's id is {@code s}, unless the headers have another. */
    public StompClient subscribe(String destination, String... headers) {
        return call("SUBSCRIBE", with(headers, "destination:" + destination, "id:s"));
    }

    public StompClient ack(Received message, String... headers) {
        return call("ACK", with(headers, "id:" + message.header("ack")));
    }

    public StompClient nack(Received message, String... headers) {
        return call("NACK", with(headers, "id:" + message.header("ack")));
    }

    private StompClient confirmed(Received response) {
        assertThat(response).isEqualTo(new Received("RECEIPT", Map.of("receipt-id", "" + receipts), ""));
        return this;
    }

    /** Takes the messages that have arrived before the last receipt. */
    public List<Received> takeArrived() {
        List<Received> arrived = List.copyOf(messages);
        messages.clear();
        return arrived;
    }

    /** The next MESSAGE, or the ERROR. */
    public Received next() {
        return messages.isEmpty() ? read() : messages.remove();
    }

    public Received message() {
        Received next = next();
        assertThat(next.command()).as("%s", next).isEqualTo("MESSAGE");
        return next;
    }

    public List<String> bodies(int count) {
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < count) bodies.add(message().body());
        return bodies;
    }

    /** The next frame on the socket. Skips heart-beats. */
    public Received read() {
        try {
            String command = until('\n');
            while (command.isEmpty()) command = until('\n');
            Map<String, String> headers = new LinkedHashMap<>();
            for (String line = until('\n'); !line.isEmpty(); line = until('\n'))
                headers.putIfAbsent(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
            String counted =
                    new String(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))), UTF_8);
            return new Received(command, headers, counted + until(0));
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** The next byte; -1 if the node has closed the connection. */
    public int readByte() throws IOException {
        return in.read();
    }

    private String until(int end) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next != end; next = in.read()) {
            if (next < 0) throw new EOFException("the node has closed the connection");
            bytes.write(next);
        }
        return bytes.toString(UTF_8);
    }

    /** Of a repeated header the first counts, so {@code more} are defaults. */
    private static String[] with(String[] headers, String... more) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Sends messages of 1 KiB over STOMP, each with a receipt, while subscribers read them. A queue's one consumer acknowledges each
 * message. Prints the messages sent a second. With {@code drain} it only reads. Works with RabbitMQ too.
 *
 * <pre>Stomp PORT DESTINATION MESSAGES SUBSCRIBERS [drain]</pre>
 */
public final class Stomp {

    private static final int IN_FLIGHT_MAX = 500;
    private static final String BODY = "x".repeat(1024);

    private final InputStream in;
    private final OutputStream out;
    private final byte[] buffer = new byte[1 << 16];
    private int start;
    private int end;

    private Stomp(int port) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(120_000);
        in = socket.getInputStream();
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
        write("CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n");
        read("CONNECTED");
    }

    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[0]);
        String destination = arguments[1];
        int messages = Integer.parseInt(arguments[2]);
        boolean isQueue = destination.startsWith("/queue/");
        String headers = "destination:" + destination + (isQueue ? "\nx-queue-type:quorum\n" : "\n");
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
        });
        List<Future<?>> subscribers = new ArrayList<>();
        for (int count = Integer.parseInt(arguments[3]); count > 0; count--) {
            Stomp subscriber = new Stomp(port);
            subscriber.write("SUBSCRIBE\nid:s\nreceipt:s\n" + headers + (isQueue ? "ack:client-individual\nprefetch-count:1000\n\n" : "\n"));
            subscriber.read("RECEIPT");
            subscribers.add(threads.submit(() -> subscriber.consume(messages, isQueue)));
        }
        long begunNanos = System.nanoTime();
        if (arguments.length == 4) new Stomp(port).produce(headers, messages);
        for (Future<?> subscriber : subscribers) subscriber.get();
        System.out.printf("%.0f%n", messages * 1e9 / (System.nanoTime() - begunNanos));
    }

    private void produce(String headers, int messages) throws IOException {
        for (int number = 0; number < messages + IN_FLIGHT_MAX; number++) {
            if (number >= IN_FLIGHT_MAX) read("RECEIPT");
            if (number < messages)
                write("SEND\n" + headers + "persistent:true\ncontent-length:1024\nreceipt:" + number + "\n\n" + BODY);
        }
    }

    private Void consume(int messages, boolean acknowledges) throws IOException {
        for (int number = 0; number < messages; number++) {
            String frame = read("MESSAGE");
            int id = frame.indexOf("\nack:") + "\nack:".length();
            if (acknowledges) write("ACK\nid:" + frame.substring(id, frame.indexOf('\n', id)) + "\n\n");
        }
        write("DISCONNECT\nreceipt:end\n\n");
        String frame = read("");
        while (frame.startsWith("MESSAGE")) frame = read("");
        if (!frame.startsWith("RECEIPT")) throw new IOException("expected RECEIPT, got " + frame);
        return null;
    }

    private void write(String frame) throws IOException {
        out.write(frame.getBytes(ISO_8859_1));
        out.write(0);
    }

    /** Flushes only before it would block. */
    private String read(String command) throws IOException {
        for (int at = start; ; at++) {
            if (at == end) {
                System.arraycopy(buffer, start, buffer, 0, end - start);
                at -= start;
                start = 0;
                out.flush();
                end = at + in.read(buffer, at, buffer.length - at);
                if (end < at) throw new IOException("the broker has closed the connection");
            }
            if (buffer[at] != 0) continue;
            String frame = new String(buffer, start, at - start, ISO_8859_1).stripLeading();
            start = at + 1;
            if (!frame.startsWith(command)) throw new IOException("expected " + command + ", got " + frame);
            return frame;
        }
    }
}

package akkord.system.security;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Takes TLS connections on loopback, and passes their bytes to a plain port there, as a load balancer does. */
public final class TlsFront implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket server;

    public TlsFront(Authority authority, int plainPort) throws IOException {
        server = authority
                .context(Map.of(
                        "ssl.keystore.location",
                        authority.issue("front-" + plainPort).store().toString()))
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        threads.execute(() -> accept(plainPort));
    }

    public String url() {
        return "https://127.0.0.1:" + server.getLocalPort();
    }

    private void accept(int plainPort) {
        try {
            while (true) {
                Socket client = server.accept();
                Socket plain = new Socket(InetAddress.getLoopbackAddress(), plainPort);
                threads.execute(() -> pass(client, plain));
                threads.execute(() -> pass(plain, client));
            }
        } catch (IOException closed) {
            threads.shutdown();
        }
    }

    private static void pass(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            // The other direction has closed both sockets.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

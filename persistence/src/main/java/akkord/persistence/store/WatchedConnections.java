package akkord.persistence.store;

import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/**
 * Opens the connections of {@link S3Store}, and closes one whose request makes no progress. A socket has no timeout for writes, and
 * its timeout for reads does not end a response that trickles. A thread has one request at a time.
 */
final class WatchedConnections implements UrlConnectionFactory, AutoCloseable {

    /** Less than this within the timeout is no progress. */
    private static final int PROGRESS_BYTES = 8 << 10;

    private static final int CHECKS_PER_TIMEOUT = 4;

    private final Duration timeout;
    private final Map<Thread, Request> requests = new ConcurrentHashMap<>();
    private final ExecutorService closers;
    private final ScheduledThreadPoolExecutor timer;
    private @Nullable SSLSocketFactory tls;

    WatchedConnections(Duration timeout) {
        this.timeout = timeout;
        var threads = new ThreadFactoryBuilder()
                .setDaemon(true)
                .setNameFormat("akkord-store-watch-%d")
                .build();
        this.closers = Executors.newCachedThreadPool(threads);
        this.timer = new ScheduledThreadPoolExecutor(1, threads);
        long millis = Math.max(1, timeout.toMillis() / CHECKS_PER_TIMEOUT);
        timer.scheduleWithFixedDelay(
                () -> requests.values().forEach(Request::closeIfStalled), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Watches this thread's connections until the result is closed. @param timeouts how many may pass without progress; at least 2 */
    Request begin(int timeouts) {
        Request request = new Request(timeout.toNanos() * timeouts);
        requests.put(Thread.currentThread(), request);
        return request;
    }

    @Override
    public HttpURLConnection createConnection(URI uri) {
        try {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            if (connection instanceof HttpsURLConnection secure) secure.setSSLSocketFactory(tls());
            Request request = requests.get(Thread.currentThread());
            if (request != null) request.attempt(connection);
            return connection;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private synchronized SSLSocketFactory tls() {
        if (tls == null) tls = new AbortableTlsSockets(HttpsURLConnection.getDefaultSSLSocketFactory());
        return tls;
    }

    @Override
    public void close() {
        timer.shutdown();
    }

    /** One call of the SDK, with its attempts. */
    final class Request implements AutoCloseable {

        private final long patienceNanos;
        private @Nullable HttpURLConnection connection;
        private long progressNanos;
        private long bytes;
        private boolean isPaused;

        private Request(long patienceNanos) {
            this.patienceNanos = patienceNanos;
        }

        private synchronized void attempt(HttpURLConnection next) {
            // The socket's own timeout comes one timeout earlier than the watch, because its error says more.
            next.setReadTimeout(Ints.saturatedCast(TimeUnit.NANOSECONDS.toMillis(patienceNanos - timeout.toNanos())));
            connection = next;
            progressNanos = System.nanoTime();
        }

        /** Closing waits for a read that is under way, so it has a thread of its own. */
        private synchronized void closeIfStalled() {
            if (connection == null || isPaused || System.nanoTime() - progressNanos < patienceNanos) return;
            closers.execute(connection::disconnect);
            // The watch goes on, because closing has no effect on a connection that is still being opened.
            progressNanos = System.nanoTime();
        }

        private synchronized void moved(int count) {
            bytes += Math.max(0, count);
            if (!isPaused && bytes < PROGRESS_BYTES) return;
            isPaused = false;
            bytes = 0;
            progressNanos = System.nanoTime();
        }

        private synchronized void pause() {
            isPaused = true;
        }

        /** The bytes to send. The time that they wait for the node's rate limit does not count. */
        InputStream sending(InputStream content) {
            return counting(content, this::pause);
        }

        InputStream receiving(InputStream response) {
            return counting(response, () -> {});
        }

        private InputStream counting(InputStream stream, Runnable beforeRead) {
            return new FilterInputStream(stream) {
                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    beforeRead.run();
                    int count = in.read(target, offset, length);
                    moved(count);
                    return count;
                }
            };
        }

        /** The connection may then serve another request. */
        @Override
        public synchronized void close() {
            connection = null;
            requests.remove(Thread.currentThread());
        }
    }
}

package akkord.protocol.services.sql.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.ToEngine;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.MessageLite;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One engine process, with three threads: one reads its messages, one writes to it and watches its memory, one logs its standard
 * error. The process ends by itself when its input closes, so it does not outlive a node that is killed. Any thread.
 */
public final class EngineProcess {

    private static final Logger LOG = LoggerFactory.getLogger(EngineProcess.class);

    private static final long BUSY_WATCH_MILLIS = 20;
    private static final long IDLE_WATCH_MILLIS = 1000;

    /** The bytes that a message may have besides its largest row. */
    private static final int MESSAGE_SLACK_BYTES = 8 << 20;

    /** An error without a session says that the process can run no statement. */
    private static final int NO_SESSION = 0;

    /** Receives the messages of one statement, on the reading thread. Must not block. */
    interface Session {
        void received(FromEngine message);

        /** The process has ended. */
        void lost(SqlFailure why);

        /** For how many nanoseconds the statement has computed without a message; 0 while it waits for the node. Takes no lock. */
        long busyNanos();

        /** The statement is the likely cause of trouble in a process that it shares, and must leave it. */
        void suspect(EngineProcess shared, SqlFailure why);
    }

    private final EngineCommand command;
    private final Path folder;

    /** Bounded by the protocol: each session has one result outstanding for each of its scans. */
    private final BlockingQueue<MessageLite> outbox = new LinkedBlockingQueue<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Map<Integer, Session> sessions = new HashMap<>();
    private int lastSession;
    private boolean isShared;
    /** Only for the writing thread. */
    private long stoppedAtBytes;

    private volatile long watchedBytes;

    private @Nullable Process process;
    private @Nullable SqlFailure end;

    private EngineProcess(EngineCommand command, Path folder) {
        this.command = command;
        this.folder = folder;
    }

    /** Returns at once. If the start fails, the sessions are told. @param folder is created, and deleted at the end */
    static EngineProcess start(EngineCommand command, Path folder) {
        EngineProcess engine = new EngineProcess(command, folder);
        engine.outbox.add(command.setup(folder));
        thread("akkord-sql-read", engine::run);
        return engine;
    }

    /** Returns the session's number. @throws SqlFailure if the process has ended */
    synchronized int open(Session session) {
        isShared = end == null ? !sessions.isEmpty() : lastSession > 0;
        if (end != null) throw end;
        sessions.put(++lastSession, session);
        return lastSession;
    }

    synchronized void close(int session) {
        sessions.remove(session);
    }

    void send(ToEngine.Builder message) {
        if (isAlive()) outbox.add(message.build());
    }

    /** Whether the running statements have had a neighbour, which may have taken the memory or ended the process. */
    synchronized boolean isShared() {
        return isShared;
    }

    synchronized boolean isAlive() {
        return end == null;
    }

    /** Whether earlier statements have left so much memory in use that the next one might be killed for it. */
    synchronized boolean isBloated() {
        // A short statement need not wait for a new measurement.
        return process != null
                && watchedBytes > command.leftOverBytesMax() / 2
                && residentBytes(process) > command.leftOverBytesMax();
    }

    /** Completes when the process is gone and its folder is deleted. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** @param why the error of its open sessions, unless it was killed before */
    synchronized void kill(SqlFailure why) {
        if (end == null) end = why;
        // Process.destroy would close the pipes, and wait for a thread that writes to one.
        if (process != null) process.toHandle().destroyForcibly();
    }

    private void run() {
        try {
            Files.createDirectories(folder);
            Process started = command.process(folder).start();
            synchronized (this) {
                process = started;
                if (end != null) kill(end);
            }
            thread("akkord-sql-write", () -> write(started));
            thread("akkord-sql-log", () -> log(started));
            read(started);
        } catch (IOException | RuntimeException failed) {
            LOG.warn("the SQL engine's process failed: {}", failed.toString());
            kill(new SqlFailure(SqlState.SYSTEM_ERROR, "the SQL engine's process failed: " + failed.getMessage()));
        } finally {
            finish();
        }
    }

    private void read(Process started) throws IOException {
        try (DataInputStream in = new DataInputStream(started.getInputStream())) {
            while (true) {
                int length = in.readInt();
                if (length < 0
                        || length - MESSAGE_SLACK_BYTES > command.settings().rowBytesMax())
                    throw new IOException("it sent a message of " + length + " bytes");
                byte[] bytes = new byte[length];
                in.readFully(bytes);
                FromEngine message = FromEngine.parseFrom(bytes);
                if (message.getSession() == NO_SESSION)
                    endAsUnusable(SqlErrors.of(message.getResponse().getError()));
                Session session = session(message.getSession());
                if (session != null) session.received(message);
            }
        } catch (EOFException closed) {
            int exitCode = started.onExit().join().exitValue();
            if (isAlive()) LOG.warn("the SQL engine's process ended with exit code {}", exitCode);
            // The JVM's exit code for ExitOnOutOfMemoryError.
            kill(
                    exitCode == 3
                            ? outOfMemory()
                            : new SqlFailure(
                                    SqlState.SYSTEM_ERROR,
                                    "the SQL engine's process ended with exit code " + exitCode
                                            + "; the next statement starts a new one"));
        }
    }

    /** The next statement starts a new process, which may find the cause gone. No statement is to blame, so none moves to another process. */
    private synchronized void endAsUnusable(SqlFailure why) {
        LOG.warn("ending a process of the SQL engine: {}", why.getMessage());
        isShared = false;
        kill(why);
    }

    private synchronized @Nullable Session session(int number) {
        return sessions.get(number);
    }

    private void finish() {
        Process started;
        synchronized (this) {
            kill(new SqlFailure(SqlState.SYSTEM_ERROR, "the SQL engine's process ended"));
            started = process;
        }
        if (started != null) started.onExit().join();
        delete(folder);
        List<Session> open;
        SqlFailure why;
        synchronized (this) {
            open = List.copyOf(sessions.values());
            why = Objects.requireNonNull(end);
            sessions.clear();
        }
        outbox.clear();
        if (isShared()) busiest(open).ifPresent(session -> session.suspect(this, why));
        open.forEach(session -> session.lost(why));
        ended.complete(null);
    }

    private void write(Process started) {
        long watchedNanos = System.nanoTime();
        try (DataOutputStream out = new DataOutputStream(started.getOutputStream())) {
            while (isAlive()) {
                MessageLite next = outbox.poll(isBusy() ? BUSY_WATCH_MILLIS : IDLE_WATCH_MILLIS, TimeUnit.MILLISECONDS);
                if (next != null) {
                    byte[] bytes = next.toByteArray();
                    out.writeInt(bytes.length);
                    out.write(bytes);
                    if (outbox.isEmpty()) out.flush();
                }
                if (System.nanoTime() - watchedNanos < TimeUnit.MILLISECONDS.toNanos(BUSY_WATCH_MILLIS)) continue;
                watchedNanos = System.nanoTime();
                watchMemory(residentBytes(started));
            }
        } catch (IOException | InterruptedException broken) {
            // The reading thread reports the end of the process.
            LOG.debug("cannot write to the SQL engine's process: {}", broken.toString());
        }
    }

    /** Of several statements, the one that is computing while the memory runs short must leave, so that the others can go on. */
    private void watchMemory(long bytes) {
        watchedBytes = bytes;
        long bytesMax = command.settings().memoryBytesMax();
        stoppedAtBytes = Math.min(stoppedAtBytes, bytes);
        if (bytes <= bytesMax && (bytes < bytesMax / 4 * 3 || bytes < stoppedAtBytes + bytesMax / 16)) return;
        List<Session> open;
        synchronized (this) {
            open = List.copyOf(sessions.values());
        }
        Optional<Session> busiest = open.size() > 1 ? busiest(open) : Optional.empty();
        busiest.ifPresent(session -> session.suspect(this, outOfMemory()));
        if (busiest.isPresent()) stoppedAtBytes = bytes;
        if (bytes <= bytesMax) return;
        if (isShared()) LOG.warn("replacing a shared process of the SQL engine, which is above akkord.sql.memory-max");
        kill(
                busiest.isEmpty()
                        ? outOfMemory()
                        : new SqlFailure(
                                SqlState.SYSTEM_ERROR,
                                "the SQL engine's process was ended, because another statement in it needed too much memory"));
    }

    private static Optional<Session> busiest(List<Session> open) {
        return open.stream()
                .filter(session -> session.busyNanos() > 0)
                .max(Comparator.comparingLong(Session::busyNanos));
    }

    private synchronized boolean isBusy() {
        return sessions.values().stream().anyMatch(session -> sessions.size() == 1 || session.busyNanos() > 0);
    }

    /**
     * Without the pages of mapped libraries, which a statement does not control. 0 on systems without {@code /proc}, where only DuckDB's
     * own limit and that of the heap apply.
     */
    private static long residentBytes(Process started) {
        Path status = Path.of("/proc", Long.toString(started.pid()), "status");
        try {
            String lines = Files.readString(status, ISO_8859_1);
            return 1024 * (kibibytes(lines, "VmRSS:") - kibibytes(lines, "RssFile:"));
        } catch (IOException absent) {
            return 0;
        }
    }

    private static long kibibytes(String status, String field) {
        int at = status.indexOf(field);
        return at < 0
                ? 0
                : Long.parseLong(status.substring(at + field.length(), status.indexOf("kB", at))
                        .strip());
    }

    private SqlFailure outOfMemory() {
        return new SqlFailure(
                SqlState.OUT_OF_MEMORY,
                "the statement was ended because its process needed more than "
                        + (command.settings().memoryBytesMax() >> 20) + " MiB of memory (akkord.sql.memory-max)");
    }

    private static void log(Process started) {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(started.getErrorStream(), UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine())
                LOG.warn("SQL engine {}: {}", started.pid(), line);
        } catch (IOException closed) {
            LOG.debug("cannot read the SQL engine's log: {}", closed.toString());
        }
    }

    static void delete(Path folder) {
        try {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (NoSuchFileException gone) {
            LOG.debug("{} is already deleted", folder);
        } catch (IOException failed) {
            LOG.warn("cannot delete {}: {}", folder, failed.toString());
        }
    }

    private static void thread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }
}

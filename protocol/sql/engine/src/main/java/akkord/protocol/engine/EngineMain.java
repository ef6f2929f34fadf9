package akkord.protocol.engine;

import akkord.protocol.domain.SystemError;
import akkord.protocol.engine.duckdb.Database;
import akkord.protocol.engine.link.NodeLink;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.ToEngine;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Suppliers;
import com.google.common.base.Throwables;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** The engine's process. Its main thread only reads from the node, so it always notices when the node has gone. */
public final class EngineMain {

    private static final int DELETE_ATTEMPTS = 3;

    private EngineMain() {}

    public static void main(String[] args) throws IOException {
        NodeLink node = new NodeLink(new FileInputStream(FileDescriptor.in), new FileOutputStream(FileDescriptor.out));
        System.setOut(System.err);
        // Iceberg logs every scan and commit, and the node would repeat each line as a warning. Failures arrive as
        // exceptions.
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        File folder = new File(System.getProperty("java.io.tmpdir"));
        // For a signal to the whole process group, as by Ctrl-C.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> exit(folder)));
        volunteerForOutOfMemoryKiller();
        try {
            serve(node, EngineSetup.parseFrom(node.read()));
        } finally {
            exit(folder);
        }
    }

    private static void serve(NodeLink node, EngineSetup setup) throws IOException {
        Supplier<Database> database = Suppliers.memoize(() -> open(node, setup));
        Map<Integer, SessionLink> sessions = new ConcurrentHashMap<>();
        Executor threads = Executors.newCachedThreadPool();
        while (true) {
            ToEngine message = ToEngine.parseFrom(node.read());
            int number = message.getSession();
            if (message.hasRun()) {
                SessionLink link = new SessionLink(number, node::send);
                sessions.put(number, link);
                threads.execute(() -> {
                    new StatementRun(database, setup, link, message.getRun()).run();
                    sessions.remove(number);
                });
            } else {
                SessionLink link = sessions.get(number);
                if (link != null) link.received(message);
            }
        }
    }

    /**
     * Starts DuckDB, or has the node end this process. The JVM never loads a failed library again, but the next statement's process may
     * find the cause gone.
     */
    private static Database open(NodeLink node, EngineSetup setup) {
        try {
            return Database.open(setup);
        } catch (RuntimeException failed) {
            SqlFailure why = startFailure(failed);
            SqlError.Builder error = SqlError.newBuilder()
                    .setSqlstate(why.state().code())
                    .setMessage(why.getMessage())
                    .setHint(why.hint());
            // Without a session, the error is that of the whole process.
            node.send(FromEngine.newBuilder()
                    .setResponse(SqlResponse.newBuilder().setError(error))
                    .build());
            throw why;
        }
    }

    private static SqlFailure startFailure(RuntimeException failed) {
        Throwable cause = Throwables.getRootCause(failed);
        boolean isDiskFull = SystemError.DISK_FULL.caused(cause);
        if (failed instanceof SqlFailure unsupported && !isDiskFull) return unsupported;
        return new SqlFailure(
                SqlState.SYSTEM_ERROR,
                "the SQL engine cannot start: "
                        + (isDiskFull ? "the node's data folder has no space left for its library" : cause)
                        + "; the next statement tries again");
    }

    /** When Linux runs out of memory, it then kills this process before the node. */
    private static void volunteerForOutOfMemoryKiller() throws IOException {
        Path score = Path.of("/proc/self/oom_score_adj");
        try {
            if (Files.isWritable(score)) Files.writeString(score, "1000");
        } catch (IOException refused) {
            System.err.println("cannot raise the score for the out-of-memory killer: " + refused);
        }
    }

    /** Halts, because DuckDB's threads may be in work that cannot be interrupted. They may create a file meanwhile. */
    private static void exit(File folder) {
        for (int attempt = 0; attempt < DELETE_ATTEMPTS && folder.exists(); attempt++) delete(folder);
        Runtime.getRuntime().halt(0);
    }

    private static void delete(File file) {
        File[] children = file.listFiles();
        if (children != null) for (File child : children) delete(child);
        file.delete();
    }
}

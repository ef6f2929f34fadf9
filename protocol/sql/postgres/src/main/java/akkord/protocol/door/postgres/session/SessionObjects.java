package akkord.protocol.door.postgres.session;

import akkord.protocol.grpc.v1.SqlSnapshot;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A session's prepared statements and portals by name, counted in the node's memory budget. The unnamed ones are replaced. */
final class SessionObjects {

    /** An estimate that includes a portal's stream. */
    private static final int OBJECT_BYTES = 2 << 10;

    private final MemoryAccount memory;
    private final long bytesMax;
    private final Map<String, Prepared> statements = new HashMap<>();
    private final Map<String, Portal> portals = new HashMap<>();
    private long bytes;

    /** How far a REPEATABLE READ transaction reads the topics that it has named. */
    private SqlSnapshot snapshot = SqlSnapshot.getDefaultInstance();

    SessionObjects(MemoryAccount memory, long bytesMax) {
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    void add(String name, Prepared statement) {
        if (name.isEmpty()) closeStatement(name);
        if (statements.containsKey(name))
            throw new SqlFailure(
                    SqlState.DUPLICATE_PREPARED_STATEMENT, "prepared statement \"" + name + "\" already exists");
        reserve(weight(name, statement.bytes));
        statements.put(name, statement);
    }

    void add(String name, Portal portal) {
        if (name.isEmpty()) closePortal(name);
        if (portals.containsKey(name))
            throw new SqlFailure(SqlState.DUPLICATE_CURSOR, "cursor \"" + name + "\" already exists");
        reserve(weight(name, portal.bytes()));
        portals.put(name, portal);
    }

    Prepared statement(String name) {
        Prepared statement = statements.get(name);
        if (statement == null)
            throw new SqlFailure(
                    SqlState.INVALID_SQL_STATEMENT_NAME, "prepared statement \"" + name + "\" does not exist");
        return statement;
    }

    Portal portal(String name) {
        Portal portal = portals.get(name);
        if (portal == null)
            throw new SqlFailure(SqlState.INVALID_CURSOR_NAME, "cursor \"" + name + "\" does not exist");
        return portal;
    }

    void closeStatement(String name) {
        Prepared closed = statements.remove(name);
        if (closed != null) release(weight(name, closed.bytes));
    }

    void closePortal(String name) {
        Portal closed = portals.remove(name);
        if (closed == null) return;
        release(weight(name, closed.bytes()));
        closed.close();
    }

    void closeStatements() {
        List.copyOf(statements.keySet()).forEach(this::closeStatement);
    }

    void closePortals(Predicate<Portal> which) {
        Map.copyOf(portals).forEach((name, portal) -> {
            if (which.test(portal)) closePortal(name);
        });
    }

    SqlSnapshot snapshot() {
        return snapshot;
    }

    void extendSnapshot(SqlSnapshot more) {
        SqlSnapshot merged = more.toBuilder().mergeFrom(snapshot).build();
        reserve(weight(merged) - weight(snapshot));
        snapshot = merged;
    }

    void dropSnapshot() {
        if (snapshot.getTopicsCount() == 0) return;
        release(weight(snapshot));
        snapshot = SqlSnapshot.getDefaultInstance();
    }

    private static long weight(SqlSnapshot snapshot) {
        return (long) Long.BYTES * snapshot.getSerializedSize();
    }

    void close() {
        closePortals(portal -> true);
        memory.close();
    }

    private static long weight(String name, long bytes) {
        return OBJECT_BYTES + 2L * name.length() + bytes;
    }

    private void reserve(long more) {
        if (bytes + more > bytesMax)
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the connection's prepared statements and cursors would take more than " + bytesMax
                            + " bytes (akkord.postgres.session-size-max): close some");
        if (!memory.tryReserve(more)) throw new SqlFailure(SqlState.OUT_OF_MEMORY, MemoryAccount.EXHAUSTED);
        bytes += more;
    }

    private void release(long fewer) {
        bytes -= fewer;
        memory.release(fewer);
    }
}

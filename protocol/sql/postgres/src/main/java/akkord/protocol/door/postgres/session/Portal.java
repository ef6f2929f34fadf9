package akkord.protocol.door.postgres.session;

import akkord.protocol.door.postgres.wire.Formats;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement with its parameters, and its result once it runs. A cursor is a portal that DECLARE has named. */
final class Portal {

    private static final int PARAMETER_BYTES = 80;

    final Command command;
    final List<SqlParameter> parameters;
    final Formats formats;

    /** Null unless the portal was made by Bind. */
    @Nullable
    Prepared statement;

    @Nullable
    Result result;

    boolean isDescribed;

    /** Outlives its transaction. */
    boolean isHeld;

    Portal(Command command, List<SqlParameter> parameters, Formats formats) {
        this.command = command;
        this.parameters = parameters;
        this.formats = formats;
    }

    long bytes() {
        return (statement == null ? 0 : statement.bytes)
                + (command instanceof Command.Query query ? 2L * query.text().length() : 0)
                + 8L * formats.binary().size()
                + parameters.stream()
                        .mapToLong(parameter -> PARAMETER_BYTES + 2L * parameter.getSerializedSize())
                        .sum();
    }

    void close() {
        if (result != null) result.stop(new SqlFailure(SqlState.INVALID_CURSOR_NAME, "the portal was closed"));
    }
}

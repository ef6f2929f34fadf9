package akkord.protocol.door.postgres.session;

import akkord.protocol.sql.Token;

/** A statement, as far as the door must understand it. */
sealed interface Command {

    /** As the name of a cursor, prepared statement or parameter. */
    String ALL = "*";

    record Empty() implements Command {}

    /** Anything that the Sql service runs. @param preceding the characters before it in the client's text, for error positions */
    record Query(String text, int preceding) implements Command {}

    /** @param isolation the level in words; empty for the session's default */
    record Begin(String tag, String isolation) implements Command {}

    record Commit() implements Command {}

    record Rollback() implements Command {}

    /** SAVEPOINT or RELEASE. Nothing is written, so there is nothing to keep. */
    record Savepoint(String tag) implements Command {}

    record RollbackToSavepoint() implements Command {}

    record Set(String name, String value, boolean isLocal) implements Command {}

    record Reset(String name, String tag) implements Command {}

    /** A statement whose rows are about the session. */
    sealed interface SessionQuery extends Command {}

    record Show(String name) implements SessionQuery {}

    /** A call of the function that is a whole statement. Each argument is a literal or a parameter. */
    record SetConfig(Token name, Token value, Token isLocal) implements SessionQuery {
        static final String FUNCTION = "set_config";
        static final int ARGUMENTS = 3;
    }

    /** Pools call this function before they reuse a connection. There are no locks to release. */
    record UnlockAll() implements SessionQuery {
        static final String FUNCTION = "pg_advisory_unlock_all";
    }

    record Declare(String cursor, Query query, boolean isBinary, boolean isHeld) implements Command {}

    record Fetch(String cursor, long rows, boolean isMove) implements Command {}

    record Close(String cursor) implements Command {}

    record Copy(Query query, CopyFormat format) implements Command {}

    record Deallocate(String statement) implements Command {}

    record DiscardAll() implements Command {}

    /** A statement whose effect always holds, such as UNLISTEN. */
    record Accepted(String tag) implements Command {}
}

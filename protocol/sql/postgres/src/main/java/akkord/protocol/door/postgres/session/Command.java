package akkord.protocol.door.postgres.session;

/** A statement, as far as the door must understand it. */
sealed interface Command {

    /** As the name of a cursor, prepared statement or parameter. */
    String ALL = "*";

    record Empty() implements Command {}

    /** Anything that the Sql service runs. @param preceding the characters before it in the client's text, for error positions */
    record Query(String text, int preceding) implements Command {}

    record Begin(String tag) implements Command {}

    record Commit() implements Command {}

    record Rollback() implements Command {}

    /** SAVEPOINT or RELEASE. Nothing is written, so there is nothing to keep. */
    record Savepoint(String tag) implements Command {}

    record RollbackToSavepoint() implements Command {}

    record Set(String name, String value, boolean isLocal) implements Command {}

    record Reset(String name, String tag) implements Command {}

    record Show(String name) implements Command {}

    record Declare(String cursor, Query query, boolean isBinary, boolean isHeld) implements Command {}

    record Fetch(String cursor, long rows, boolean isMove) implements Command {}

    record Close(String cursor) implements Command {}

    record Copy(Query query, CopyFormat format) implements Command {}

    record Deallocate(String statement) implements Command {}

    record DiscardAll() implements Command {}

    /** A statement whose effect always holds, such as UNLISTEN. */
    record Accepted(String tag) implements Command {}
}

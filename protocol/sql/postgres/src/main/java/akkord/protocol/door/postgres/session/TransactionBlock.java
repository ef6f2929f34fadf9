package akkord.protocol.door.postgres.session;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;

/**
 * A session's transaction. Nothing is written, so it only bounds the life of portals, settings and its snapshot, and refuses statements after an
 * error, as drivers expect.
 */
final class TransactionBlock {

    private final SessionSettings settings;
    private final SessionObjects objects;
    private boolean isOpen;
    private boolean hasFailed;

    TransactionBlock(SessionSettings settings, SessionObjects objects) {
        this.settings = settings;
        this.objects = objects;
    }

    /** As in the message ReadyForQuery. */
    char status() {
        return !isOpen ? 'I' : hasFailed ? 'E' : 'T';
    }

    /** @param isolation empty for the session's default */
    void begin(String isolation) {
        settings.setLocal(
                SessionSettings.ISOLATION, isolation.isEmpty() ? settings.get(SessionSettings.ISOLATION) : isolation);
        isOpen = true;
    }

    void fail() {
        hasFailed = true;
    }

    void rollBackToSavepoint() {
        requireOpen("ROLLBACK TO SAVEPOINT");
        hasFailed = false;
    }

    /** Returns the command tag, which tells that a failed transaction was rolled back instead. */
    String commit() {
        String tag = hasFailed ? "ROLLBACK" : "COMMIT";
        if (hasFailed) settings.rollback();
        else settings.commit();
        objects.closePortals(portal -> !portal.isHeld);
        objects.dropSnapshot();
        isOpen = false;
        hasFailed = false;
        return tag;
    }

    /** Ends the transaction of the statements that came without BEGIN. */
    void commitIfImplicit() {
        if (!isOpen) commit();
    }

    void requireOpen(String command) {
        if (!isOpen)
            throw new SqlFailure(
                    SqlState.NO_ACTIVE_SQL_TRANSACTION, command + " can only be used in transaction blocks");
    }

    void checkAllows(Command command) {
        boolean endsFailure = command instanceof Command.Commit
                || command instanceof Command.Rollback
                || command instanceof Command.RollbackToSavepoint
                || command instanceof Command.Empty;
        if (hasFailed && !endsFailure)
            throw new SqlFailure(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction block");
    }
}

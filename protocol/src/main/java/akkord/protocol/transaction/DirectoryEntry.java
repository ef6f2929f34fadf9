package akkord.protocol.transaction;

/**
 * The directory's entry for a transactional id. It is updated when the id comes into use and when it becomes idle, not
 * for each transaction.
 *
 * @param phase the phase in which the id is idle; DEAD if it was removed
 * @param wakeAtMillis when its coordinator must be woken; {@link #IN_USE} means whenever a coordinator may have been
 *     lost, since a transaction may be open
 */
public record DirectoryEntry(String transactionalId, TransactionPhase phase, long producerId, long wakeAtMillis) {

    private static final long IN_USE = 0;

    /** The entry of an id that is in use. */
    public static DirectoryEntry inUse(String transactionalId) {
        return new DirectoryEntry(transactionalId, TransactionPhase.EMPTY, -1, IN_USE);
    }

    /** The entry that removes an id from the directory. */
    public static DirectoryEntry gone(String transactionalId) {
        return new DirectoryEntry(transactionalId, TransactionPhase.DEAD, -1, Long.MAX_VALUE);
    }

    public boolean saysInUse() {
        return wakeAtMillis == IN_USE;
    }
}

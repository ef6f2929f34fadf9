package akkord.protocol.transaction;

/**
 * Numbers the transactions of a transactional id, since one producer epoch may span many and their writes must not be
 * confused. Wraps from 2147483647 to 0.
 */
public final class TransactionNumber {

    /** No transaction. */
    public static final int NONE = -1;

    private static final int HALF_OF_ALL = 1 << 30;

    private TransactionNumber() {}

    public static int next(int number) {
        return (number + 1) & Integer.MAX_VALUE;
    }

    public static int previous(int number) {
        return (number - 1) & Integer.MAX_VALUE;
    }

    /** Whether {@code number} is of a later transaction than {@code other}; every one is later than {@link #NONE}. */
    public static boolean isAfter(int number, int other) {
        if (number == NONE || other == NONE) return number != NONE;
        int ahead = (number - other) & Integer.MAX_VALUE;
        return ahead > 0 && ahead < HALF_OF_ALL;
    }
}

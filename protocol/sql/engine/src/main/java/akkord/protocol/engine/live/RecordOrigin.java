package akkord.protocol.engine.live;

/**
 * Says where a skipped record is missing, so that RETRY adds it there and nowhere else.
 *
 * @param source the number of the query's source that has read it, since a UNION ALL may read one topic twice
 * @param endAfter the record is missing in the windows that end after this time, in microseconds
 * @param endUpTo and at or before this one
 */
record RecordOrigin(int source, long endAfter, long endUpTo) {

    private static final long NO_END = Long.MAX_VALUE / 2;

    /** For a record that is missing in all results of the source. */
    static RecordOrigin of(int source) {
        return new RecordOrigin(source, 0, NO_END);
    }

    /** For a record that has come after these windows had closed. */
    RecordOrigin late(long closed) {
        return new RecordOrigin(source, endAfter, closed);
    }

    /** For a record that has counted in the windows that are closed. */
    RecordOrigin inOpenWindows(long closed) {
        return new RecordOrigin(source, closed, endUpTo);
    }

    RecordOrigin withoutEnd() {
        return late(NO_END);
    }

    boolean isLate() {
        return endUpTo != NO_END;
    }
}

package akkord.persistence.folders;

import java.util.Comparator;
import java.util.List;

/** Chooses the folder for a new log. */
final class Placement {

    /** Differences in free space below one MiB are noise. */
    private static final int UNIT_BITS = 20;

    private Placement() {}

    /**
     * The space and load of a folder.
     *
     * @param usableBytes the free space of its disk
     * @param promisedBytes the space reserved for recently created logs
     * @param logs the number of logs in the folder
     */
    record Room(long usableBytes, long promisedBytes, int logs) {

        private long unitsLeft() {
            return (usableBytes - promisedBytes) >> UNIT_BITS;
        }
    }

    /**
     * Returns the index of the folder with the most free space. Ties go to the fewest logs, then to the lowest index.
     */
    static int choose(List<Room> rooms) {
        Comparator<Integer> bySpace =
                Comparator.comparingLong(folder -> -rooms.get(folder).unitsLeft());
        Comparator<Integer> order =
                bySpace.thenComparingInt(folder -> rooms.get(folder).logs());
        int best = 0;
        for (int folder = 1; folder < rooms.size(); folder++) if (order.compare(folder, best) < 0) best = folder;
        return best;
    }
}

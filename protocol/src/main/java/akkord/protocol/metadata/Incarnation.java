package akkord.protocol.metadata;

import akkord.protocol.domain.TopicId;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a node's processes, and orders those that used the same data folder: a message from one process may arrive
 * after its successor has registered. The text is {@code FOLDER.NUMBER}, where FOLDER is a random id chosen when the
 * folder is first used.
 */
public final class Incarnation {

    private static final char SEPARATOR = '.';

    private Incarnation() {}

    /**
     * @param former the incarnation of the last process that used the same folder; null if there was none or it is
     *     unknown
     */
    public static String next(@Nullable String former, long nowMillis) {
        if (former == null || number(former) < 0) return TopicId.random().toString() + SEPARATOR + nowMillis;
        return folder(former) + SEPARATOR + Math.max(nowMillis, number(former) + 1);
    }

    /** Whether both used the same folder, and {@code one} is the earlier. */
    public static boolean isBefore(String one, String other) {
        long number = number(one);
        return number >= 0 && number < number(other) && folder(one).equals(folder(other));
    }

    /** Whether the two used different folders; false if that is unknown. */
    public static boolean haveOtherFolders(String one, String other) {
        return number(one) >= 0 && number(other) >= 0 && !folder(one).equals(folder(other));
    }

    private static String folder(String incarnation) {
        return incarnation.substring(0, incarnation.indexOf(SEPARATOR));
    }

    /** -1 where there is none. */
    private static long number(String incarnation) {
        int separator = incarnation.indexOf(SEPARATOR);
        if (separator < 0) return -1;
        try {
            return Long.parseLong(incarnation, separator + 1, incarnation.length(), 10);
        } catch (NumberFormatException notOurs) {
            return -1;
        }
    }
}

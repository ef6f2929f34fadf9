package akkord.persistence.journal.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stores a large snapshot in parts. Each part is a snapshot under its own id, with the same sequence number; the
 * actor's own id holds only a head with the number of parts.
 */
public final class SnapshotParts {

    /** No Akka snapshot begins with these bytes: its first four bytes are the length of a header. */
    private static final long MAGIC = 0x414B4A53_50415254L;

    private static final String PREFIX = "snapshot-part-";
    private static final int HEAD_BYTES = 2 * Long.BYTES;

    private SnapshotParts() {}

    /**
     * Users choose only the end of a persistence id, such as a group's name, so this prefix cannot collide with one.
     */
    public static String id(String persistenceId, int part) {
        return PREFIX + part + "|" + persistenceId;
    }

    /** The reverse of {@link #id}; any other id is returned unchanged. */
    static String owner(String id) {
        return id.startsWith(PREFIX) ? id.substring(id.indexOf('|') + 1) : id;
    }

    public static List<byte[]> cut(byte[] snapshot, int partBytes) {
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < snapshot.length; from += partBytes)
            parts.add(Arrays.copyOfRange(snapshot, from, Math.min(snapshot.length, from + partBytes)));
        return parts;
    }

    /** The head, which is stored under the actor's own id. */
    public static byte[] head(int parts) {
        return ByteBuffer.allocate(HEAD_BYTES).putLong(MAGIC).putLong(parts).array();
    }

    /** The number of parts if {@code stored} is a head; 0 if it is a whole snapshot. */
    public static int count(byte[] stored) {
        if (stored.length != HEAD_BYTES) return 0;
        ByteBuffer head = ByteBuffer.wrap(stored);
        return head.getLong() == MAGIC ? Math.toIntExact(head.getLong()) : 0;
    }

    public static byte[] join(List<byte[]> parts) {
        ByteBuffer whole =
                ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
        parts.forEach(whole::put);
        return whole.array();
    }
}

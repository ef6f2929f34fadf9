package akkord.persistence.journal.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A snapshot that is larger than the journal takes at a time is kept in parts, each as a snapshot of an id of its own with the
 * same number; under the actor's own id there is only how many they are.
 */
public final class SnapshotParts {

    /** No snapshot of Akka's begins so: the first four bytes would be the length of a header. */
    private static final long MAGIC = 0x414B4A53_50415254L;

    private static final int HEAD_BYTES = 2 * Long.BYTES;

    private SnapshotParts() {}

    /** Actors are named by users after what their ids begin with: no group's name makes it this. */
    public static String id(String persistenceId, int part) {
        return "snapshot-part-" + part + "|" + persistenceId;
    }

    public static List<byte[]> cut(byte[] snapshot, int partBytes) {
        List<byte[]> parts = new ArrayList<>();
        for (int from = 0; from < snapshot.length; from += partBytes)
            parts.add(Arrays.copyOfRange(snapshot, from, Math.min(snapshot.length, from + partBytes)));
        return parts;
    }

    /** What is stored under the actor's own id. */
    public static byte[] head(int parts) {
        return ByteBuffer.allocate(HEAD_BYTES).putLong(MAGIC).putLong(parts).array();
    }

    /** Of what is stored under the actor's own id; 0: it is the snapshot itself. */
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

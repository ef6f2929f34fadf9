package akkord.persistence.journal.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One Raft entry, as bytes: a version, a count, the operations. Its reply: an outcome for each of them. */
public final class Entry {

    public static final int HEADER_BYTES = 5;

    private static final int VERSION = 1;
    private static final int OUTCOME_BYTES = 9;

    private Entry() {}

    public static byte[] encode(List<Operation> operations, int sizeBytes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(sizeBytes);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeInt(operations.size());
            for (Operation operation : operations) operation.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    public static List<Operation> decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int version = in.readByte();
        if (version != VERSION) throw new IOException("Journal entry of unknown version " + version + ".");
        int count = in.readInt();
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) operations.add(Operation.readFrom(in));
        return operations;
    }

    /** Joins the operations of several entries into one entry, in order. */
    public static byte[] join(List<byte[]> entries, int sizeBytes) {
        ByteBuffer joined = ByteBuffer.allocate(sizeBytes).put((byte) VERSION).putInt(0);
        int count = 0;
        for (byte[] entry : entries) {
            count += operations(entry);
            joined.put(entry, HEADER_BYTES, entry.length - HEADER_BYTES);
        }
        return Arrays.copyOf(joined.putInt(1, count).array(), joined.position());
    }

    private static int operations(byte[] entry) {
        return ByteBuffer.wrap(entry).getInt(1);
    }

    /** Splits the outcomes of a joined entry into those of each original entry. */
    public static List<byte[]> split(byte[] outcomes, List<byte[]> entries) {
        List<byte[]> each = new ArrayList<>(entries.size());
        int from = 4;
        for (byte[] entry : entries) {
            int count = operations(entry);
            int bytes = count * OUTCOME_BYTES;
            each.add(ByteBuffer.allocate(4 + bytes)
                    .putInt(count)
                    .put(outcomes, from, bytes)
                    .array());
            from += bytes;
        }
        return each;
    }

    public static byte[] encodeOutcomes(List<Outcome> outcomes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(4 + OUTCOME_BYTES * outcomes.size());
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(outcomes.size());
            for (Outcome outcome : outcomes) {
                out.writeBoolean(outcome.accepted());
                out.writeLong(outcome.highestSequenceNr());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    public static List<Outcome> decodeOutcomes(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        int count = in.readInt();
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < count; i++) outcomes.add(new Outcome(in.readBoolean(), in.readLong()));
        return outcomes;
    }
}

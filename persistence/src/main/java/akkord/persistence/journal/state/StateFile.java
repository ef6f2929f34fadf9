package akkord.persistence.journal.state;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * A snapshot of the whole state in one file: magic, version, then for each persistence id a length, a CRC-32C and the
 * payload. It ends with the length -1 and the number of ids, so that truncation is detected. Version 2 adds, after the
 * version, the sequence number above all forgotten ids (8 bytes and a 4-byte checksum). A state without forgotten ids
 * is written as version 1, which every Akkord version reads.
 *
 * <p>The file is read and written one id at a time, so only one id's data is in memory twice.
 */
public final class StateFile {

    private static final int MAGIC = 0x414B4A53;
    private static final int NONE_FORGOTTEN = 1;
    private static final int SOME_FORGOTTEN = 2;
    private static final int END = -1;
    private static final int BUFFER_BYTES = 1 << 16;

    private StateFile() {}

    /** All that a file holds; see {@link JournalState}. */
    public record Contents(long forgottenTo, Map<String, History> histories) {}

    /** Writes and syncs; the caller renames it into place. */
    public static void write(Path file, Contents contents) throws IOException {
        try (FileOutputStream raw = new FileOutputStream(file.toFile());
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(raw, BUFFER_BYTES))) {
            out.writeInt(MAGIC);
            out.writeInt(contents.forgottenTo() == 0 ? NONE_FORGOTTEN : SOME_FORGOTTEN);
            if (contents.forgottenTo() != 0) {
                out.writeLong(contents.forgottenTo());
                out.writeInt(Long.hashCode(~contents.forgottenTo()));
            }
            for (Map.Entry<String, History> entry : contents.histories().entrySet()) {
                byte[] payload = encode(entry.getKey(), entry.getValue());
                out.writeInt(payload.length);
                out.writeInt(crc(payload));
                out.write(payload);
            }
            out.writeInt(END);
            out.writeInt(contents.histories().size());
            out.flush();
            raw.getChannel().force(true);
        }
    }

    /** @throws IOException naming the file when it is damaged or of a version this program does not know */
    public static Contents read(Path file) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
            return decode(in, Files.size(file));
        } catch (EOFException e) {
            throw damaged(file, "it is cut short.", e);
        } catch (IOException e) {
            throw damaged(file, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Encodes a history for another node.
     *
     * @param one holds at most one id
     */
    static byte[] encodeOne(Contents one) {
        try (ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(one.forgottenTo());
            for (Map.Entry<String, History> entry : one.histories().entrySet())
                out.write(encode(entry.getKey(), entry.getValue()));
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Contents decodeOne(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        long forgottenTo = in.readLong();
        return new Contents(
                forgottenTo, in.available() == 0 ? Map.of() : Map.of(FieldEncoding.readText(in), History.readFrom(in)));
    }

    private static IOException damaged(Path file, String how, IOException cause) {
        return new IOException("The journal's snapshot " + file + " is damaged: " + how, cause);
    }

    private static byte[] encode(String persistenceId, History history) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        FieldEncoding.writeText(out, persistenceId);
        history.writeTo(out);
        out.flush();
        return bytes.toByteArray();
    }

    /** @param size the file's size, which limits the allocation for a damaged length */
    private static Contents decode(DataInputStream in, long size) throws IOException {
        if (in.readInt() != MAGIC) throw new IOException("it does not begin as a snapshot does.");
        int version = in.readInt();
        if (version != NONE_FORGOTTEN && version != SOME_FORGOTTEN)
            throw new IOException("its version " + version + " is unknown here.");
        long forgottenTo = version == SOME_FORGOTTEN ? in.readLong() : 0;
        if (version == SOME_FORGOTTEN && in.readInt() != Long.hashCode(~forgottenTo))
            throw new IOException("a checksum does not match.");
        Map<String, History> histories = new HashMap<>();
        int count = 0;
        for (int length = in.readInt(); length != END; length = in.readInt()) {
            int expected = in.readInt();
            if (length < 0 || length > size) throw new IOException("it is cut short.");
            byte[] payload = in.readNBytes(length);
            if (crc(payload) != expected) throw new IOException("a checksum does not match.");
            DataInputStream one = new DataInputStream(new ByteArrayInputStream(payload));
            String persistenceId = FieldEncoding.readText(one);
            History history = History.readFrom(one);
            if (!history.isBlank()) histories.put(persistenceId, history);
            count++;
        }
        if (in.readInt() != count) throw new IOException("ids are missing.");
        return new Contents(forgottenTo, histories);
    }

    private static int crc(byte[] payload) {
        CRC32C crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
    }
}

package akkord.protocol.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A schema as the registry stores it, without its id.
 *
 * @param fingerprint equal for two schemas if, and only if, their type, text and references are
 * @param importedGuid the GUID that another registry gave the schema; null if its GUID is the fingerprint
 */
public record SchemaContent(
        SchemaType type,
        SchemaText text,
        List<SchemaReference> references,
        UUID fingerprint,
        @Nullable UUID importedGuid) {

    /** Leaves room in a message between nodes, which has at most 256 KiB. */
    public static final int MESSAGE_BYTES_MAX = 192 << 10;

    private static final int OVERHEAD_BYTES = 150;
    private static final int REFERENCE_OVERHEAD_BYTES = 50;

    /** @param text in canonical form */
    public static SchemaContent of(SchemaType type, String text, List<SchemaReference> references) {
        return new SchemaContent(
                type, SchemaText.of(text), List.copyOf(references), fingerprint(type, text, references), null);
    }

    /**
     * The first half of a SHA-256. It covers the ids of the references, because a permanently deleted version's number can be used
     * again. The journal stores fingerprints, so this function must never change.
     */
    public static UUID fingerprint(SchemaType type, String text, List<SchemaReference> references) {
        Hasher hash = Hashing.sha256().newHasher();
        put(hash, type.name());
        put(hash, text);
        for (SchemaReference reference : references) {
            put(hash, reference.name());
            put(hash, reference.subject());
            hash.putInt(reference.version()).putInt(reference.id());
        }
        ByteBuffer bytes = ByteBuffer.wrap(hash.hash().asBytes());
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    private static void put(Hasher hash, String text) {
        hash.putInt(text.length()).putString(text, UTF_8);
    }

    public SchemaContent withGuid(UUID guid) {
        return new SchemaContent(type, text, references, fingerprint, guid.equals(fingerprint) ? null : guid);
    }

    public UUID guid() {
        return importedGuid != null ? importedGuid : fingerprint;
    }

    /** An upper bound of the size in a message between nodes. */
    public int messageBytes() {
        int bytes = OVERHEAD_BYTES + text.bytes().length;
        for (SchemaReference reference : references)
            bytes += REFERENCE_OVERHEAD_BYTES
                    + 3 * (reference.name().length() + reference.subject().length());
        return bytes;
    }
}

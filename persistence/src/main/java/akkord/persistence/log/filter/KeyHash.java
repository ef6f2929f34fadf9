package akkord.persistence.log.filter;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

/** The hash of a key in a filter. Part of the file format: it must never change. */
public final class KeyHash {

    private static final HashFunction FUNCTION = Hashing.murmur3_128();

    private KeyHash() {}

    public static long of(ByteString key) {
        return FUNCTION.hashBytes(key.asReadOnlyByteBuffer()).asLong();
    }
}

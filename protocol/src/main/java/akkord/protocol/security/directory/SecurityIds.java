package akkord.protocol.security.directory;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Active Directory's binary security identifiers (MS-DTYP 2.4.2.2), whose last four bytes number an account within its domain. */
final class SecurityIds {
    static final String ATTRIBUTE = "objectSid";

    private static final int HEADER_BYTES = 8;

    private SecurityIds() {}

    /** Returns the identifier of the account with this number in the domain of {@code other}; empty if an argument is malformed. */
    static Optional<byte[]> inDomainOf(byte[] other, String number) {
        Long relativeId = Longs.tryParse(number);
        if (relativeId == null || other.length < HEADER_BYTES + Integer.BYTES) return Optional.empty();
        return Optional.of(ByteBuffer.wrap(other.clone())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(other.length - Integer.BYTES, relativeId.intValue())
                .array());
    }
}

package akkord.persistence.store;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.zip.CRC32C;

/** The bytes of an object to be stored. They may be read several times. */
public interface Content {

    long length();

    /** The CRC32C that the bytes had when they were verified. A store refuses them if it reads others. */
    int crc32c();

    /** The bytes to send, at the node's rate limit. */
    InputStream open();

    /** The same bytes without the limit, to compute a checksum. */
    default InputStream openUnlimited() {
        return open();
    }

    static Content of(byte[] bytes) {
        return new Content() {
            @Override
            public long length() {
                return bytes.length;
            }

            @Override
            public int crc32c() {
                CRC32C crc = new CRC32C();
                crc.update(bytes);
                return (int) crc.getValue();
            }

            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes);
            }
        };
    }
}

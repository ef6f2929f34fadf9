package akkord.protocol.partition;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Bytes that were once durable are not what was written: the partition must go offline, never be cut silently. Where only the
 * records of one batch are concerned it can serve the others.
 */
public final class DamagedLogException extends IOException {

    private static final long serialVersionUID = 1L;

    private final transient Path file;
    private final long position;
    private final long onlyOffset;
    private final boolean isInCache;

    public DamagedLogException(Path file, long position, String what) {
        this("damaged log file " + file + " at position " + position + ": " + what, file, position, -1, false);
    }

    /** Damage in the cached copy of a remote segment. The replica's own log is intact. */
    public static DamagedLogException inCache(Path file, long position, String message) {
        return new DamagedLogException(message, file, position, -1, true);
    }

    private DamagedLogException(String message, Path file, long position, long onlyOffset, boolean isInCache) {
        super(message);
        this.isInCache = isInCache;
        this.file = file;
        this.position = position;
        this.onlyOffset = onlyOffset;
    }

    /**
     * The same error, for damage that is limited to one batch.
     *
     * @param offset the offset of that batch's last record
     */
    public DamagedLogException onlyInBatchUpTo(long offset) {
        return new DamagedLogException(String.valueOf(getMessage()), file, position, offset, isInCache);
    }

    boolean isInCache() {
        return isInCache;
    }

    /** The command that reports this damage to the replica. */
    public PartitionCommand report() {
        String message = String.valueOf(getMessage());
        return onlyOffset < 0
                ? new PartitionCommand.ReportDamage(message)
                : new PartitionCommand.ReportBadBatch(onlyOffset, message);
    }

    public Path file() {
        return file;
    }

    public long position() {
        return position;
    }
}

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

    public DamagedLogException(Path file, long position, String what) {
        this("damaged log file " + file + " at position " + position + ": " + what, file, position, -1);
    }

    private DamagedLogException(String message, Path file, long position, long onlyOffset) {
        super(message);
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
        return new DamagedLogException(String.valueOf(getMessage()), file, position, offset);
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

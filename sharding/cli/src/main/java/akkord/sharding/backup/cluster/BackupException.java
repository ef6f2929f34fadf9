package akkord.sharding.backup.cluster;

import java.io.IOException;

/** A backup cannot be taken, read or restored. The message is a sentence a person can act on. */
public final class BackupException extends IOException {

    private static final long serialVersionUID = 1L;

    public BackupException(String sentence) {
        super(sentence);
    }

    public BackupException(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}

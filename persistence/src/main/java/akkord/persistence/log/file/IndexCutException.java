package akkord.persistence.log.file;

import java.io.IOException;
import java.nio.file.Path;

/** The log's owner truncated an index during a read. The reader should retry. */
public final class IndexCutException extends IOException {

    private static final long serialVersionUID = 1L;

    IndexCutException(Path index) {
        super("the index " + index + " was cut while it was read");
    }
}

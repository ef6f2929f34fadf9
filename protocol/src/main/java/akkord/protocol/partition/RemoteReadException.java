package akkord.protocol.partition;

import java.io.IOException;

/** Records in the object store cannot be read now. The local log is not affected, and the cause has been logged. */
public final class RemoteReadException extends IOException {

    private static final long serialVersionUID = 1L;

    public RemoteReadException(String message) {
        super(message);
    }
}

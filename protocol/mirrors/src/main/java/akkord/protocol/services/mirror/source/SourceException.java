package akkord.protocol.services.mirror.source;

import java.io.IOException;

/** The source cannot be used now. The message names the cause, and holds no credentials. */
public final class SourceException extends IOException {

    private static final long serialVersionUID = 1L;

    public SourceException(String message) {
        super(message);
    }
}

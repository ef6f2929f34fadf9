package akkord.protocol.door.stomp.frame;

import io.grpc.Status;

/** The cause of an ERROR frame, which ends the connection. The message is meant for the client. */
public final class StompException extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int QUOTED_CHARS_MAX = 100;

    private final Status.Code code;

    public StompException(Status.Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** A malformed frame, or a header with a wrong value. */
    public static StompException invalid(String message) {
        return new StompException(Status.Code.INVALID_ARGUMENT, message);
    }

    /** A well-formed frame that the connection's state does not allow. */
    public static StompException outOfOrder(String message) {
        return new StompException(Status.Code.FAILED_PRECONDITION, message);
    }

    public static StompException tooLarge(String message) {
        return new StompException(Status.Code.RESOURCE_EXHAUSTED, message);
    }

    /** Shortens a client's text for a message, and replaces its control characters. */
    public static String quoted(String text) {
        String shown = text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
        return '"' + shown.replaceAll("\\p{C}", "?") + '"';
    }

    public Status.Code code() {
        return code;
    }
}

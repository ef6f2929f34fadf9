package akkord.sharding.client;

import akkord.protocol.grpc.v1.Failure;
import io.grpc.Status;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A call did not succeed. The message is a sentence a person can act on. */
public final class ServerRefusedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The text that gRPC puts before the debug data of a peer that reports a protocol error. */
    private static final String PROTOCOL_ERROR_PREFIX = "PROTOCOL_ERROR, debug data: ";

    private static final Pattern HUNG_UP =
            Pattern.compile("Network closed for unknown reason|Connection reset|Broken pipe");

    private final Status.Code code;
    private final boolean isConnectionFailure;

    public ServerRefusedException(Status.Code code, String message) {
        this(code, message, false);
    }

    private ServerRefusedException(Status.Code code, String message, boolean isConnectionFailure) {
        super(message);
        this.code = code;
        this.isConnectionFailure = isConnectionFailure;
    }

    static ServerRefusedException of(Status status, ServerAddress server) {
        boolean isConnectionFailure = status.getCode() == Status.Code.UNAVAILABLE
                && (status.getCause() != null
                        || HUNG_UP.matcher(String.valueOf(status.getDescription()))
                                .lookingAt());
        return new ServerRefusedException(status.getCode(), sentence(status, server), isConnectionFailure);
    }

    /** Converts the failure of part of a request, or of one request of a stream. */
    public static ServerRefusedException of(Failure failure) {
        return new ServerRefusedException(
                Status.fromCodeValue(failure.getCode()).getCode(), failure.getMessage());
    }

    /** The gRPC status code. */
    public Status.Code code() {
        return code;
    }

    /** Whether the connection broke or could not be made, as opposed to a refusal by the node. */
    public boolean isConnectionFailure() {
        return isConnectionFailure;
    }

    private static String sentence(Status status, ServerAddress server) {
        Throwable cause = status.getCause();
        for (Throwable each = cause; each != null; each = each.getCause())
            if (each instanceof SSLException) return tlsSentence(each, server);
        if (status.getCode() == Status.Code.UNAVAILABLE
                && HUNG_UP.matcher(cause == null ? String.valueOf(status.getDescription()) : rootMessage(cause))
                        .lookingAt())
            return "No node answers at " + server
                    + ": it has closed the connection, as one does that stops, or that wants TLS or another certificate.";
        // Only a connection that could not be made, or broke, carries an exception; a node's refusal carries a
        // sentence.
        if (status.getCode() == Status.Code.UNAVAILABLE && cause != null)
            return "No node answers at " + server + ": " + rootMessage(cause) + ".";
        String description = status.getDescription();
        if (description == null || description.isBlank())
            description = status.getCode().name();
        if (description.contains("First received frame was not SETTINGS. Hex dump for first 5 bytes: 1503"))
            return "The port " + server + " speaks TLS, and this client does not.";

        // the reply of a port that speaks another protocol, such as Kafka's
        int at = description.indexOf(PROTOCOL_ERROR_PREFIX);
        if (at >= 0)
            return "There is no gRPC at " + server + ": " + description.substring(at + PROTOCOL_ERROR_PREFIX.length())
                    + ".";
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> "What listens at " + server + " does not offer this (" + description + ").";
            case DEADLINE_EXCEEDED -> "No answer from " + server + " in time (" + description + ").";
            default -> description;
        };
    }

    private static String tlsSentence(Throwable failure, ServerAddress server) {
        String why = rootMessage(failure);
        return why.startsWith("not an SSL/TLS record")
                ? "The port " + server + " does not speak TLS."
                : "TLS with " + server + " failed: " + why + ".";
    }

    private static String rootMessage(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) root = root.getCause();
        String message = root.getMessage();
        if (message == null) return root.getClass().getSimpleName();
        // The transport puts the name of the system call first.
        return message.replaceFirst("^\\w+\\(\\.\\.\\) failed: ", "");
    }
}

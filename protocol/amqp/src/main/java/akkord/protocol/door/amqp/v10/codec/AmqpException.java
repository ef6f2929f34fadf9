package akkord.protocol.door.amqp.v10.codec;

import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;

/** An error for the client, with AMQP's condition. It ends a delivery, a link or the connection, depending on where it is caught. */
public final class AmqpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** An error must fit into the smallest frame that a client may ask for, of 512 bytes. */
    private static final int DESCRIPTION_BYTES_MAX = 400;

    private static final int QUOTED_CHARS_MAX = 80;

    private final transient Symbol condition;
    private final String description;

    public AmqpException(Symbol condition, String description) {
        super(description, null, false, false);
        this.condition = condition;
        this.description = description;
    }

    public static AmqpException malformed(String description) {
        return new AmqpException(AmqpError.DECODE_ERROR, description);
    }

    public static AmqpException invalid(String description) {
        return new AmqpException(AmqpError.INVALID_FIELD, description);
    }

    public static AmqpException limit(String description) {
        return new AmqpException(AmqpError.RESOURCE_LIMIT_EXCEEDED, description);
    }

    /** Converts any failure of a service. */
    public static AmqpException of(Throwable failure) {
        if (Stages.cause(failure) instanceof AmqpException own) return own;
        BrokerFailure broker = BrokerFailure.of(failure);
        Symbol condition =
                switch (broker.kind()) {
                    case NOT_FOUND -> AmqpError.NOT_FOUND;
                    case ACCESS_REFUSED, UNAUTHENTICATED -> AmqpError.UNAUTHORIZED_ACCESS;
                    case IN_USE, RESOURCE_LOCKED -> AmqpError.RESOURCE_LOCKED;
                    case PRECONDITION_FAILED -> AmqpError.PRECONDITION_FAILED;
                    case FULL -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
                    case UNAVAILABLE -> ConnectionError.CONNECTION_FORCED;
                    case NOT_IMPLEMENTED -> AmqpError.NOT_IMPLEMENTED;
                    case INTERNAL -> AmqpError.INTERNAL_ERROR;
                };
        return new AmqpException(condition, broker.message());
    }

    /** A client's text, shortened for a description. */
    public static String quoted(String text) {
        return '"' + (text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "...") + '"';
    }

    public boolean is(Symbol other) {
        return condition.equals(other);
    }

    /** A temporary failure always closes the connection, because only that makes a client fail over and repeat its work. */
    public boolean closesConnection() {
        return is(ConnectionError.CONNECTION_FORCED);
    }

    @Override
    public String getMessage() {
        return description;
    }

    public ErrorCondition error() {
        ByteString text = ByteString.copyFromUtf8(description);
        return new ErrorCondition(
                condition,
                text.substring(0, Math.min(text.size(), DESCRIPTION_BYTES_MAX)).toStringUtf8());
    }
}

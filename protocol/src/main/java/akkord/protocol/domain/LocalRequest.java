package akkord.protocol.domain;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A command that may only run on the node that received it from the client. It travels to its coordinator in a field of a
 * {@link Carrier} that is not serialized, so a coordinator on another node, of any version, receives the carrier alone
 * (decision 10).
 *
 * @param awaited false once the client has been sent an error for the command; it must not run after that
 */
public record LocalRequest(Object command, BooleanSupplier awaited) {

    /** A message that asks a coordinator for its node, unless it delivers a local request. */
    public interface Carrier {
        @Nullable
        LocalRequest local();
    }

    /** The command in {@code message} if that is a carrier with an awaited request, else the message itself. */
    public static Object unwrap(Object message) {
        LocalRequest local = message instanceof Carrier carrier ? carrier.local() : null;
        return local != null && local.awaited.getAsBoolean() ? local.command : message;
    }
}

package akkord.protocol.services.access;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A login by SCRAM-SHA-256, for a protocol that names the user before the exchange. One message at a time. */
@FunctionalInterface
public interface ScramLogin {

    /**
     * The server's message.
     *
     * @param login null until the client's proof is accepted
     */
    record Reply(String text, @Nullable Login login) {}

    /** Takes the client's first message, and then its last. Fails with UNAUTHENTICATED. */
    CompletionStage<Reply> next(String message);
}

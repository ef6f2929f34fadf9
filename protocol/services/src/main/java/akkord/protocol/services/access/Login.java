package akkord.protocol.services.access;

import akkord.protocol.security.Caller;
import io.grpc.Status;
import java.util.function.BooleanSupplier;

/**
 * Who has sent a request, and for how long that holds.
 *
 * @param clientId for quotas; empty if the client names none
 * @param holds false once the token has expired, or the user is removed or has another password
 */
public record Login(Caller caller, String clientId, BooleanSupplier holds) {
    void verify() {
        if (!holds.getAsBoolean())
            throw Status.UNAUTHENTICATED
                    .withDescription(
                            "the credentials of this call have expired or were changed: call again with new ones")
                    .asRuntimeException();
    }
}

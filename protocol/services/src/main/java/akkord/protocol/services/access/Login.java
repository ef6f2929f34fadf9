package akkord.protocol.services.access;

import akkord.protocol.security.Caller;
import com.google.common.hash.HashCode;
import io.grpc.Status;
import java.net.InetAddress;
import java.util.function.BooleanSupplier;

/**
 * An authenticated client.
 *
 * @param clientId for quotas; empty if the client names none
 * @param holds false once the token has expired, the user is removed or has another password, or its directory no longer confirms its groups
 * @param fingerprint a hash of the password or token, which tells two logins of one user apart
 */
public record Login(Caller caller, String clientId, BooleanSupplier holds, HashCode fingerprint) {

    private static final HashCode NO_SECRET = HashCode.fromInt(0);

    /** The login of the node's calls for itself. */
    public static final Login OWN = permanent(Caller.node(InetAddress.getLoopbackAddress()), "");

    /** A login without a password or token. It never expires. */
    public static Login permanent(Caller caller, String clientId) {
        return new Login(caller, clientId, () -> true, NO_SECRET);
    }

    /** Returns the login with another condition for its end. */
    public Login onlyWhile(BooleanSupplier condition) {
        return new Login(caller, clientId, condition, fingerprint);
    }

    /** Whether the login has no password or token, and so cannot expire. */
    public boolean isPermanent() {
        return fingerprint.equals(NO_SECRET);
    }

    /** Whether this is {@link #OWN}. Another node, which calls for its clients, may have an equal login. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isOwn() {
        return this == OWN;
    }

    /** Throws UNAUTHENTICATED if the credentials no longer hold. */
    public void verify() {
        if (!holds.getAsBoolean())
            throw Status.UNAUTHENTICATED
                    .withDescription(
                            "the credentials of this call have expired or were changed: call again with new ones")
                    .asRuntimeException();
    }
}

package akkord.protocol.door.postgres.session;

import akkord.protocol.services.client.CallFailure;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.time.Stages;

/** Gives any exception a SQLSTATE. */
public final class Failures {

    private Failures() {}

    /** A fault of the node is logged, and the client gets a general message. */
    public static SqlFailure of(Throwable failure) {
        if (Stages.cause(failure) instanceof SqlFailure known) return known;
        CallFailure call = CallFailure.of(failure);
        SqlState state =
                switch (call.code()) {
                    case UNAUTHENTICATED -> SqlState.INVALID_AUTHORIZATION_SPECIFICATION;
                    case PERMISSION_DENIED -> SqlState.INSUFFICIENT_PRIVILEGE;
                    case RESOURCE_EXHAUSTED -> SqlState.INSUFFICIENT_RESOURCES;
                    case UNAVAILABLE -> SqlState.CANNOT_CONNECT_NOW;
                    default -> SqlState.INTERNAL_ERROR;
                };
        return new SqlFailure(state, call.getMessage());
    }
}

package akkord.protocol.services.sql.process;

import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.time.Stages;

/** Converts a failure to the last response of its statement. */
public final class SqlErrors {

    private SqlErrors() {}

    public static SqlResponse response(SqlFailure failure) {
        return SqlResponse.newBuilder()
                .setError(SqlError.newBuilder()
                        .setSqlstate(failure.state().code())
                        .setMessage(failure.getMessage())
                        .setHint(failure.hint())
                        .setPosition(failure.position()))
                .build();
    }

    /** Converts the failure of a call of one of the node's services. */
    public static SqlFailure of(Throwable failure) {
        if (Stages.cause(failure) instanceof SqlFailure known) return known;
        CallFailure call = CallFailure.of(failure);
        SqlState state =
                switch (call.code()) {
                    case PERMISSION_DENIED -> SqlState.INSUFFICIENT_PRIVILEGE;
                    case UNAUTHENTICATED -> SqlState.INVALID_AUTHORIZATION_SPECIFICATION;
                    case INVALID_ARGUMENT -> SqlState.INVALID_PARAMETER_VALUE;
                    default -> SqlState.SYSTEM_ERROR;
                };
        return new SqlFailure(state, call.getMessage());
    }

    /** Converts an error that an engine has sent. */
    public static SqlFailure of(SqlError error) {
        return new SqlFailure(
                SqlState.of(error.getSqlstate()), error.getMessage(), error.getHint(), error.getPosition());
    }
}

package akkord.protocol.services.sql.process;

import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.SqlFailure;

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
}

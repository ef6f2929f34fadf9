package akkord.protocol.domain;

/** Why something was refused, in a form that code can decide by. */
public sealed interface Reason permits ErrorCode, Condition {

    /** The error that the Kafka, gRPC and HTTP ports report. */
    ErrorCode code();
}

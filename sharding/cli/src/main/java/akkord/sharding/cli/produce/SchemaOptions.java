package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code akkord produce} that encode JSON with a registered schema. */
final class SchemaOptions {

    @Option(
            names = "--value-schema",
            paramLabel = "SUBJECT|ID",
            description =
                    "Each value is JSON; encode it with the subject's latest schema, or with the schema of this id.")
    private @Nullable String valueSchema;

    @Option(names = "--key-schema", paramLabel = "SUBJECT|ID", description = "The same for each key.")
    private @Nullable String keySchema;

    @Option(
            names = "--value-message",
            paramLabel = "NAME",
            description = "The Protobuf message of the values (default: the first in the schema).")
    private @Nullable String valueMessage;

    @Option(names = "--key-message", paramLabel = "NAME", description = "The same for the keys.")
    private @Nullable String keyMessage;

    boolean isUsed() {
        return valueSchema != null || keySchema != null;
    }

    /** Why the options cannot be used; null if they can. */
    @Nullable
    String misuse(boolean hasKeys) {
        if (valueMessage != null && valueSchema == null) return "--value-message goes with --value-schema.";
        if (keyMessage != null && keySchema == null) return "--key-message goes with --key-schema.";
        return keySchema != null && !hasKeys ? "--key-schema goes with --key-separator." : null;
    }

    /** A request without payloads; null if keys are not encoded. */
    @Nullable
    EncodePayloadsRequest ofKeys() {
        return request(keySchema, keyMessage);
    }

    @Nullable
    EncodePayloadsRequest ofValues() {
        return request(valueSchema, valueMessage);
    }

    private static @Nullable EncodePayloadsRequest request(@Nullable String schema, @Nullable String message) {
        if (schema == null) return null;
        EncodePayloadsRequest.Builder request = EncodePayloadsRequest.newBuilder();
        if (message != null) request.setMessageName(message);
        if (schema.matches("\\d{1,9}")) request.setSchemaId(Integer.parseInt(schema));
        else request.setSubject(schema);
        return request.build();
    }
}

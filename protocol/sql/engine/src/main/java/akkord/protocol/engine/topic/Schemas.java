package akkord.protocol.engine.topic;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.SchemaRequest;
import akkord.protocol.grpc.engine.SchemaText;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.parser.SchemaParser;
import akkord.protocol.schemas.wire.SchemaId;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The registered schemas that one statement has looked up, with its user's rights. Any thread. */
public final class Schemas {
    /** Other binary data may begin like a schema id, and each unknown id costs a request to the registry. */
    private static final int UNKNOWN_IDS_MAX = 100;

    public record Registered(int id, ParsedSchema schema) {}

    private final SessionLink link;
    private final Map<SchemaId, Optional<Registered>> schemas = new HashMap<>();
    private int unknownIds;

    public Schemas(SessionLink link) {
        this.link = link;
    }

    /** Empty if the subject has no schema, or the user may not read it. */
    public synchronized Optional<Registered> latest(String subject) {
        return lookUp(SchemaRequest.newBuilder().setSubject(subject))
                .map(found -> schemas.computeIfAbsent(new SchemaId.Numeric(found.id()), id -> Optional.of(found))
                        .orElse(found));
    }

    /** @throws SqlFailure if the user may not read it */
    synchronized Optional<Registered> find(SchemaId id) {
        if (schemas.containsKey(id) || unknownIds >= UNKNOWN_IDS_MAX) return schemas.getOrDefault(id, Optional.empty());
        Optional<Registered> found = lookUp(
                id instanceof SchemaId.Guid guid
                        ? SchemaRequest.newBuilder().setGuid(guid.guid().toString())
                        : SchemaRequest.newBuilder().setId(((SchemaId.Numeric) id).id()));
        if (found.isEmpty()) unknownIds++;
        schemas.put(id, found);
        return found;
    }

    boolean hasField(String id, String name) {
        return find(new SchemaId.Numeric(Integer.parseInt(id))).stream()
                .flatMap(found -> found.schema().payloadType().fields().stream())
                .anyMatch(field -> field.name().equalsIgnoreCase(name));
    }

    boolean mayRead(String id) {
        try {
            find(new SchemaId.Numeric(Integer.parseInt(id)));
            return true;
        } catch (SqlFailure refused) {
            if (refused.state() == SqlState.INSUFFICIENT_PRIVILEGE) return false;
            throw refused;
        }
    }

    private Optional<Registered> lookUp(SchemaRequest.Builder request) {
        SchemaText schema = link.call(NodeCall.newBuilder().setSchema(request), SchemaText.parser());
        if (schema.getType().isEmpty()) return Optional.empty();
        SchemaLimits limits = SchemaLimits.from(com.typesafe.config.ConfigFactory.parseString(schema.getLimits()));
        try {
            return Optional.of(new Registered(
                    schema.getId(),
                    new SchemaParser(limits)
                            .parse(new SchemaSource(
                                    SchemaType.valueOf(schema.getType()),
                                    schema.getText(),
                                    schema.getReferencesMap()))));
        } catch (InvalidSchemaException beyondTheLimits) {
            return Optional.empty();
        }
    }
}

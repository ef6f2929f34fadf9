package akkord.protocol.services.sql;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.grpc.engine.SchemaRequest;
import akkord.protocol.grpc.engine.SchemaText;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.VersionFilter;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import com.typesafe.config.ConfigRenderOptions;
import io.grpc.Status;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/** Finds the schemas that a statement's records name. As for any decoding, its caller needs READ on a subject that has the schema. */
public record SchemaReads(SqlContext context, Rights rights) {

    /** An empty text if there is no such schema. */
    public CompletionStage<SchemaText> find(SchemaRequest request) {
        return lookUp(request)
                .thenCompose(found -> found.map(schema -> checkRight(schema).thenApply(allowed -> text(schema)))
                        .orElse(completedFuture(SchemaText.getDefaultInstance())));
    }

    private CompletionStage<Optional<ResolvedSchema>> lookUp(SchemaRequest request) {
        if (request.hasGuid()) return context.schemas().lookup().byGuid(UUID.fromString(request.getGuid()));
        if (request.getId() > 0) return context.schemas().lookup().byId(request.getId());
        if (request.hasSubject() && mayRead(request.getSubject()))
            return context.schemas().lookup().latest(request.getSubject());
        return completedFuture(Optional.empty());
    }

    private CompletionStage<?> checkRight(ResolvedSchema schema) {
        if (rights.allowsAll(Operation.READ, ResourceType.SUBJECT)) return completedFuture(schema);
        return context.schemas().versions(VersionFilter.ofId(schema.id())).thenAccept(versions -> {
            if (versions.stream().noneMatch(version -> mayRead(version.subject())))
                throw Status.PERMISSION_DENIED
                        .withDescription("not authorized: records of the schema with id " + schema.id()
                                + " need READ on one of its subjects")
                        .asRuntimeException();
        });
    }

    private boolean mayRead(String subject) {
        return rights.allows(Operation.READ, Resource.subject(subject));
    }

    private SchemaText text(ResolvedSchema schema) {
        return SchemaText.newBuilder()
                .setType(schema.type().name())
                .setId(schema.id())
                .setText(schema.text())
                .putAllReferences(schema.referencedTexts())
                .setLimits(context.system()
                        .settings()
                        .config()
                        .withOnlyPath(SchemaLimits.PATH)
                        .root()
                        .render(ConfigRenderOptions.concise()))
                .build();
    }
}

package akkord.protocol.services.registry;

import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaImport;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaReference;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.parser.SchemaParser;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Parses schemas with their references, which come from the registry and from nowhere else. */
final class Parsing {

    /** Bounds the schemas that one lookup loads. The formats' own limit counts names, and a name may stand for several ids. */
    private static final int REFERENCED_IDS_MAX = 500;

    private final RegistryContext context;

    private record Resolved(SchemaReference reference, ResolvedSchema schema) {}

    Parsing(RegistryContext context) {
        this.context = context;
    }

    /**
     * Completes on the parsers' executor.
     *
     * @param includeDeleted whether a reference may name a soft-deleted version
     */
    CompletableFuture<Candidate> candidate(SchemaDefinition definition, boolean includeDeleted) {
        SchemaType type = RegistryMessages.type(definition.getType());
        checkReferences(definition.getReferencesList());
        List<CompletableFuture<Resolved>> resolving = definition.getReferencesList().stream()
                .map(reference -> resolve(reference, type, includeDeleted))
                .toList();
        return CompletableFuture.allOf(resolving.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        done -> candidate(
                                type,
                                definition.getText(),
                                resolving.stream().map(CompletableFuture::join).toList()),
                        context.executor());
    }

    private Candidate candidate(SchemaType type, String text, List<Resolved> references) {
        Map<String, ResolvedSchema> dependencies = new LinkedHashMap<>();
        references.forEach(each -> dependencies.put(each.reference().name(), each.schema()));
        checkReferencedIds(dependencies.values());
        return new Candidate(
                type,
                parse(type, text, ResolvedSchema.textsOf(dependencies)),
                references.stream().map(Resolved::reference).toList());
    }

    private void checkReferences(List<SchemaImport> references) {
        int max = context.limits().get().referencesMax();
        if (references.size() > max)
            throw invalid("the schema has " + references.size() + " references; "
                    + SchemaLimits.limit("max-references", max));
        Set<String> names = new HashSet<>();
        for (SchemaImport reference : references) {
            String name = reference.getName();
            if (name.isEmpty() || name.length() > SubjectNames.CHARS_MAX)
                throw invalid("a reference's name must have from 1 to " + SubjectNames.CHARS_MAX + " characters");
            if (!names.add(name)) throw invalid("two references have the name \"" + name + "\"");
            if (reference.getSubject().isEmpty()) throw invalid("the reference \"" + name + "\" names no subject");
            SubjectNames.checked(reference.getSubject());
        }
    }

    private static void checkReferencedIds(Collection<ResolvedSchema> direct) {
        Set<Integer> ids = new HashSet<>();
        for (Queue<ResolvedSchema> next = new ArrayDeque<>(direct); !next.isEmpty(); ) {
            ResolvedSchema schema = next.remove();
            if (ids.add(schema.id())) next.addAll(schema.dependencies().values());
        }
        if (ids.size() > REFERENCED_IDS_MAX)
            throw invalid("the schema depends on " + ids.size() + " schemas; the limit is " + REFERENCED_IDS_MAX);
    }

    private CompletableFuture<Resolved> resolve(SchemaImport wanted, SchemaType type, boolean includeDeleted) {
        String described = "the reference \"" + wanted.getName() + "\"";
        boolean isLatest = wanted.getVersion() == SubjectVersion.LATEST;
        return Refusals.ifFound(
                        context.registry()
                                .ask(new SchemaRequest.GetVersion(
                                        wanted.getSubject(), wanted.getVersion(), includeDeleted && !isLatest)),
                        missing -> {
                            throw invalid(described + " cannot be resolved: " + missing.getMessage());
                        })
                .thenCompose(found -> {
                    if (found.schema().type() != type)
                        throw invalid(
                                described + " has the type " + found.schema().type() + ", not " + type);
                    SubjectVersion version = found.version();
                    SchemaReference reference =
                            new SchemaReference(wanted.getName(), version.subject(), version.version(), version.id());
                    return registered(version.id()).thenApply(schema -> new Resolved(reference, schema));
                });
    }

    /** The schema of a version that was just seen. A permanent delete in between makes the request retriable. */
    CompletableFuture<ResolvedSchema> registered(int id) {
        return context.registry()
                .lookup()
                .byId(id)
                .thenApply(schema -> schema.orElseThrow(() -> new SchemaException(
                        SchemaError.UNAVAILABLE, "schema " + id + " was deleted during the request; try again")));
    }

    /** Must run on the parsers' executor. */
    ParsedSchema parsed(ResolvedSchema registered) {
        return registered.derived(
                ParsedSchema.class, schema -> parse(schema.type(), schema.text(), schema.referencedTexts()));
    }

    private ParsedSchema parse(SchemaType type, String text, Map<String, String> references) {
        try {
            return new SchemaParser(context.limits().get()).parse(new SchemaSource(type, text, references));
        } catch (InvalidSchemaException wrong) {
            throw invalid(String.valueOf(wrong.getMessage()));
        }
    }

    private static SchemaException invalid(String message) {
        return new SchemaException(SchemaError.INVALID_SCHEMA, message);
    }
}

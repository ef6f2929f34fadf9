package akkord.protocol.services.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.schema.RetiredId;
import akkord.protocol.schema.SchemaContent;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.time.Stages;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** One call of {@code ImportSchemas}: parses its versions in order, and sends them to the registry in parts that fit a message. */
final class Imports {

    private static final int PART_BYTES_MAX = 128 << 10;

    /** So many settings with the longest names fit a message between nodes. */
    private static final int CONFIGS_PER_PART = 100;

    private static final int RETIRED_PER_PART = 2000;

    private final SchemaRegistry registry;
    private final Parsing parsing;

    /** The stages of one import run one after the other, so these need no lock. */
    private final List<VersionEntry> part = new ArrayList<>();

    private int partBytes;
    private int added;

    Imports(SchemaRegistry registry, Parsing parsing) {
        this.registry = registry;
        this.parsing = parsing;
    }

    /** Reserves the ids first, so that a concurrent registration takes none of them. */
    CompletableFuture<Integer> run(ImportSchemasRequest in) {
        List<SubjectConfig> configs = in.getSettingsList().stream()
                .map(settings -> RegistryMessages.config(settings.getSubject(), settings.getSettings()))
                .toList();
        List<RetiredId> retired = in.getRetiredList().stream()
                .map(id -> new RetiredId(id.getId(), RegistryMessages.guid(id.getFingerprint())))
                .toList();
        CompletableFuture<?> done = send(List.of(), List.of(), in.getNextId());
        for (SchemaVersion version : in.getVersionsList()) done = done.thenCompose(before -> add(version));
        done = done.thenCompose(before -> flush());
        for (List<SubjectConfig> some : Lists.partition(configs, CONFIGS_PER_PART))
            done = done.thenCompose(before -> send(some, List.of(), 0));
        for (List<RetiredId> some : Lists.partition(retired, RETIRED_PER_PART))
            done = done.thenCompose(before -> send(List.of(), some, 0));
        return done.thenApply(all -> added);
    }

    /** A reference may name a version of the unsent part, and is resolved in the registry. */
    private CompletableFuture<Void> add(SchemaVersion in) {
        SubjectVersion version = new SubjectVersion(
                SubjectNames.checked(in.getSubject()),
                RegistryMessages.number(in.getVersion()),
                in.getId(),
                in.getDeleted());
        boolean needsPart = in.getSchema().getReferencesList().stream().anyMatch(reference -> part.stream()
                .anyMatch(entry -> entry.version().subject().equals(reference.getSubject())));
        return (needsPart ? flush() : CompletableFuture.<Void>completedFuture(null))
                .thenCompose(flushed -> content(in))
                .thenCompose(content -> append(new VersionEntry(version, content)));
    }

    private CompletableFuture<SchemaContent> content(SchemaVersion in) {
        return completedFuture(in.getSchema())
                .thenCompose(schema -> parsing.candidate(schema, true))
                .thenApply(candidate -> in.getGuid().isEmpty()
                        ? candidate.content(false)
                        : candidate.content(false).withGuid(RegistryMessages.guid(in.getGuid())))
                .exceptionally(failure -> {
                    if (!(Stages.cause(failure) instanceof SchemaException refused))
                        throw new CompletionException(Stages.cause(failure));
                    throw new SchemaException(
                            refused.error(),
                            "version " + in.getVersion() + " of subject \"" + in.getSubject() + "\": "
                                    + refused.getMessage());
                });
    }

    private CompletableFuture<Void> append(VersionEntry entry) {
        boolean isFull = partBytes + entry.messageBytes() > PART_BYTES_MAX;
        return (isFull ? flush() : CompletableFuture.<Void>completedFuture(null)).thenRun(() -> {
            part.add(entry);
            partBytes += entry.messageBytes();
        });
    }

    private CompletableFuture<Void> flush() {
        if (part.isEmpty()) return completedFuture(null);
        List<VersionEntry> versions = List.copyOf(part);
        List<String> subjects = versions.stream()
                .map(entry -> entry.version().subject())
                .distinct()
                .toList();
        part.clear();
        partBytes = 0;
        CompletableFuture<SchemaReply.Imported> sent =
                registry.ask(new SchemaRequest.Import(versions, List.of(), List.of(), 0));
        // also after a refusal, because the versions before the conflict were added
        return sent.handle((imported, refused) -> subjects)
                .thenCompose(changed -> registry.invalidate(changed, List.of()))
                .thenCompose(invalidated -> sent)
                .thenAccept(imported -> added += imported.versionsAdded());
    }

    private CompletableFuture<?> send(List<SubjectConfig> configs, List<RetiredId> retired, int nextId) {
        return registry.ask(new SchemaRequest.Import(List.of(), List.copyOf(configs), List.copyOf(retired), nextId));
    }
}

package akkord.protocol.services.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.CheckSchemaResponse;
import akkord.protocol.grpc.v1.DeleteSchemaRequest;
import akkord.protocol.grpc.v1.DeleteSchemaResponse;
import akkord.protocol.grpc.v1.ExportSchemasRequest;
import akkord.protocol.grpc.v1.ExportSchemasResponse;
import akkord.protocol.grpc.v1.FindSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaRequest;
import akkord.protocol.grpc.v1.GetSchemaResponse;
import akkord.protocol.grpc.v1.GetSchemaSettingsRequest;
import akkord.protocol.grpc.v1.GetSchemaSettingsResponse;
import akkord.protocol.grpc.v1.GetSchemaVersionRequest;
import akkord.protocol.grpc.v1.ImportSchemasRequest;
import akkord.protocol.grpc.v1.ImportSchemasResponse;
import akkord.protocol.grpc.v1.ListSchemaReferrersRequest;
import akkord.protocol.grpc.v1.ListSchemaReferrersResponse;
import akkord.protocol.grpc.v1.ListSchemaVersionsRequest;
import akkord.protocol.grpc.v1.ListSchemaVersionsResponse;
import akkord.protocol.grpc.v1.ListSubjectsRequest;
import akkord.protocol.grpc.v1.ListSubjectsResponse;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.grpc.v1.SchemaVersion;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.grpc.v1.UpdateSchemaSettingsRequest;
import akkord.protocol.memory.HeldUntilPulled;
import akkord.protocol.schema.Deleted;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Delete;
import akkord.protocol.schema.SchemaRequest.ExportRemainder;
import akkord.protocol.schema.SchemaRequest.ExportVersions;
import akkord.protocol.schema.SchemaRequest.GetConfig;
import akkord.protocol.schema.SchemaRequest.GetVersion;
import akkord.protocol.schema.SchemaRequest.ListReferrers;
import akkord.protocol.schema.SchemaRequest.ListSubjects;
import akkord.protocol.schema.SchemaRequest.ListVersions;
import akkord.protocol.schema.SchemaRequest.UpdateConfig;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectConfig;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionEntry;
import akkord.protocol.schema.VersionFilter;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The service {@code Schemas}. Only {@link #get} is answered from the node's cache; the other methods ask the registry. */
public final class SchemasService implements Schemas {

    private static final String SERIALIZED = "serialized";

    /** A page is held as messages, and again serialized, in the stages before the socket. */
    private static final int PAGE_COPIES = 6;

    /** The lane of imports; no subject has this name. */
    private static final String IMPORTS = "";

    private final RegistryContext context;
    private final SchemaRegistry registry;
    private final Parsing parsing;
    private final Lanes lanes;
    private final Registrations registrations;

    public SchemasService(RegistryContext context) {
        this.context = context;
        registry = context.registry();
        parsing = new Parsing(context);
        lanes = new Lanes(context);
        registrations = new Registrations(context, parsing, lanes);
    }

    @Override
    public CompletionStage<SchemaVersion> register(RegisterSchemaRequest in) {
        return registrations.register(in).thenCompose(version -> described(version, in.getFormat(), false));
    }

    @Override
    public CompletionStage<SchemaVersion> find(FindSchemaRequest in) {
        return registrations.find(in).thenCompose(version -> described(version, in.getFormat(), false));
    }

    @Override
    public CompletionStage<CheckSchemaResponse> check(CheckSchemaRequest in) {
        return registrations.check(in);
    }

    @Override
    public CompletionStage<GetSchemaResponse> get(GetSchemaRequest in) {
        return schema(in).thenCompose(schema -> definition(schema, in.getFormat(), in.getWithReferences())
                .thenCombine(
                        in.getWithSubjects()
                                ? registry.versions(VersionFilter.ofId(schema.id()))
                                : completedFuture(List.<SubjectVersion>of()),
                        (definition, versions) -> GetSchemaResponse.newBuilder()
                                .setId(schema.id())
                                .setGuid(schema.guid().toString())
                                .setSchema(definition)
                                .addAllSubjects(versions.stream()
                                        .map(SubjectVersion::subject)
                                        .distinct()
                                        .toList())
                                .build()));
    }

    /** If the cache finds nothing, the registry is asked once more for the reason. */
    private CompletableFuture<ResolvedSchema> schema(GetSchemaRequest in) {
        UUID guid = in.hasGuid() ? RegistryMessages.guid(in.getGuid()) : null;
        SchemaRequest.For<SchemaReply.Schema> request =
                guid != null ? new SchemaRequest.GetByGuid(guid) : new SchemaRequest.GetById(in.getId());
        return (guid != null
                        ? registry.lookup().byGuid(guid)
                        : registry.lookup().byId(in.getId()))
                .thenCompose(cached -> cached.isPresent()
                        ? completedFuture(cached.get())
                        : registry.ask(request).thenCompose(found -> parsing.registered(found.id())));
    }

    @Override
    public CompletionStage<SchemaVersion> getVersion(GetSchemaVersionRequest in) {
        return registry.ask(new GetVersion(
                        SubjectNames.checked(in.getSubject()),
                        RegistryMessages.numberOrLatest(in.getVersion()),
                        in.getIncludeDeleted()))
                .thenCompose(version -> described(version, in.getFormat(), in.getWithReferences()));
    }

    private CompletableFuture<SchemaVersion> described(
            SchemaReply.Version found, String format, boolean withReferences) {
        SchemaVersion plain = RegistryMessages.version(new VersionEntry(found.version(), found.schema()));
        if (!withReferences && !isSerialized(found.schema().type(), format)) return completedFuture(plain);
        return parsing.registered(found.version().id())
                .thenCompose(schema -> definition(schema, format, withReferences))
                .thenApply(definition -> plain.toBuilder().setSchema(definition).build());
    }

    private CompletableFuture<SchemaDefinition> definition(
            ResolvedSchema schema, String format, boolean withReferences) {
        CompletableFuture<String> text = isSerialized(schema.type(), format)
                ? CompletableFuture.supplyAsync(() -> parsing.parsed(schema).serialized(), context.executor())
                : completedFuture(schema.text());
        return text.thenApply(formatted -> RegistryMessages.definition(schema.type(), formatted, schema.references())
                .putAllReferencedTexts(withReferences ? schema.referencedTexts() : Map.of())
                .build());
    }

    private static boolean isSerialized(SchemaType type, String format) {
        return type == SchemaType.PROTOBUF && format.equalsIgnoreCase(SERIALIZED);
    }

    @Override
    public Source<ListSubjectsResponse, NotUsed> listSubjects(ListSubjectsRequest in) {
        String prefix = SubjectNames.checkedPrefix(in.getPrefix());
        Deleted deleted = RegistryMessages.deleted(in.getDeleted());
        return held(this.<SchemaReply.Subjects, ListSubjects>pages(
                        new ListSubjects(prefix, deleted, ""),
                        (request, page) -> page.more()
                                ? new ListSubjects(
                                        prefix,
                                        deleted,
                                        last(page.subjects()).latest().subject())
                                : null)
                .map(RegistryMessages::subjects));
    }

    @Override
    public Source<ListSchemaVersionsResponse, NotUsed> listVersions(ListSchemaVersionsRequest in) {
        VersionFilter filter = RegistryMessages.filter(in);
        return held(this.<SchemaReply.Versions, ListVersions>pages(
                        new ListVersions(filter, in.getWithSchemas(), null),
                        (request, page) -> page.more()
                                ? new ListVersions(
                                        filter,
                                        in.getWithSchemas(),
                                        last(page.versions()).version())
                                : null)
                .map(page -> ListSchemaVersionsResponse.newBuilder()
                        .addAllVersions(RegistryMessages.versions(page.versions()))
                        .build()));
    }

    @Override
    public CompletionStage<ListSchemaReferrersResponse> listReferrers(ListSchemaReferrersRequest in) {
        return referrers(
                new ListReferrers(
                        SubjectNames.checked(in.getSubject()), RegistryMessages.numberOrLatest(in.getVersion()), -1),
                ListSchemaReferrersResponse.newBuilder());
    }

    private CompletableFuture<ListSchemaReferrersResponse> referrers(
            ListReferrers request, ListSchemaReferrersResponse.Builder found) {
        return registry.ask(request).thenCompose(page -> {
            found.addAllIds(page.ids());
            return page.more()
                    ? referrers(new ListReferrers(request.subject(), request.version(), last(page.ids())), found)
                    : completedFuture(found.build());
        });
    }

    /** The read in front resolves "latest", and waits out a failover, which the delete itself cannot: it is sent only once. */
    @Override
    public CompletionStage<DeleteSchemaResponse> delete(DeleteSchemaRequest in) {
        String subject = SubjectNames.checked(in.getSubject());
        boolean isWhole = in.getVersion() == Delete.ALL;
        int wanted = isWhole ? SubjectVersion.LATEST : RegistryMessages.numberOrLatest(in.getVersion());
        boolean includeDeleted = in.getPermanent() || in.getVersion() != SubjectVersion.LATEST;
        return registry.ask(new GetVersion(subject, wanted, includeDeleted))
                .thenCompose(found -> registry.ask(new Delete(
                        subject, isWhole ? Delete.ALL : found.version().version(), in.getPermanent())))
                .thenCompose(deleted -> registry.invalidate(List.of(subject), deleted.retiredIds())
                        .thenApply(done -> DeleteSchemaResponse.newBuilder()
                                .addAllVersions(deleted.versions())
                                .build()));
    }

    @Override
    public CompletionStage<GetSchemaSettingsResponse> getSettings(GetSchemaSettingsRequest in) {
        return registry.ask(new GetConfig(RegistryMessages.subjectOrRegistry(in.getSubject())))
                .thenApply(RegistryMessages::settings);
    }

    /** Begins with a read for the same reason as {@link #delete}. */
    @Override
    public CompletionStage<GetSchemaSettingsResponse> updateSettings(UpdateSchemaSettingsRequest in) {
        SubjectConfig set = RegistryMessages.config(in.getSubject(), in.getSet());
        return registry.ask(new GetConfig(set.subject()))
                .thenCompose(present ->
                        registry.ask(new UpdateConfig(set, in.getClearConfig(), in.getClearMode(), in.getForce())))
                .thenApply(RegistryMessages::settings);
    }

    /** The retired ids come last, so they include every schema that was deleted before its turn. */
    @Override
    public Source<ExportSchemasResponse, NotUsed> export(ExportSchemasRequest in) {
        Source<ExportSchemasResponse, NotUsed> versions = this.<SchemaReply.Exported, ExportVersions>pages(
                        new ExportVersions(0, Long.MAX_VALUE),
                        (request, page) ->
                                page.next() < page.until() ? new ExportVersions(page.next(), page.until()) : null)
                .map(page -> ExportSchemasResponse.newBuilder()
                        .addAllVersions(RegistryMessages.versions(page.versions()))
                        .build());
        Source<ExportSchemasResponse, NotUsed> remainder = this.<SchemaReply.Remainder, ExportRemainder>pages(
                        new ExportRemainder(null, -1),
                        (request, page) -> page.more()
                                ? new ExportRemainder(
                                        page.configs().isEmpty()
                                                ? request.afterSubject()
                                                : last(page.configs()).subject(),
                                        page.retired().isEmpty()
                                                ? request.afterId()
                                                : last(page.retired()).id())
                                : null)
                .map(RegistryMessages::exported);
        return held(versions.concatLazy(remainder));
    }

    @Override
    public CompletionStage<ImportSchemasResponse> importSchemas(ImportSchemasRequest in) {
        return lanes.run(IMPORTS, () -> new Imports(registry, parsing).run(in))
                .thenApply(added -> ImportSchemasResponse.newBuilder()
                        .setVersionsAdded(added)
                        .build());
    }

    /** Gives the request for the page after {@code page}; null after the last page. */
    private interface NextPage<R, Q> {
        @Nullable
        Q after(Q request, R page);
    }

    /** Requests each page when the previous one has been taken. */
    private <R extends SchemaReply, Q extends SchemaRequest.For<R>> Source<R, NotUsed> pages(
            Q first, NextPage<R, Q> next) {
        return Source.<Optional<Q>, R>unfoldAsync(
                Optional.of(first),
                request -> request.isEmpty()
                        ? completedFuture(Optional.empty())
                        : registry.ask(request.get())
                                .thenApply(page -> Optional.of(
                                        Pair.create(Optional.ofNullable(next.after(request.get(), page)), page))));
    }

    private static <M extends Message> Source<M, NotUsed> held(Source<M, NotUsed> pages) {
        return pages.via(new HeldUntilPulled<M>(page -> (long) PAGE_COPIES * page.getSerializedSize()));
    }

    private static <T> T last(List<T> entries) {
        return entries.get(entries.size() - 1);
    }
}

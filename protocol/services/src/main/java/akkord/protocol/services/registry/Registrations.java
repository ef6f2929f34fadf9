package akkord.protocol.services.registry;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.grpc.v1.CheckSchemaRequest;
import akkord.protocol.grpc.v1.CheckSchemaResponse;
import akkord.protocol.grpc.v1.FindSchemaRequest;
import akkord.protocol.grpc.v1.RegisterSchemaRequest;
import akkord.protocol.grpc.v1.SchemaDefinition;
import akkord.protocol.schema.CheckBasis;
import akkord.protocol.schema.CompatibilityLevel;
import akkord.protocol.schema.EffectiveConfig;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply.NeedsCheck;
import akkord.protocol.schema.SchemaReply.Version;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaRequest.Register;
import akkord.protocol.schema.SubjectNames;
import akkord.protocol.schema.SubjectVersion;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * The requests that bring a schema: register, find and check. A registration is optimistic: the registry names the state of the
 * subject, this node checks the schema against it, and the registry accepts the schema only if that state still holds.
 */
final class Registrations {

    private final RegistryContext context;
    private final SchemaRegistry registry;
    private final Parsing parsing;
    private final Lanes lanes;

    Registrations(RegistryContext context, Parsing parsing, Lanes lanes) {
        this.context = context;
        this.registry = context.registry();
        this.parsing = parsing;
        this.lanes = lanes;
    }

    /** Invalidates the caches also if the version existed: it may stem from a request that has not done so yet. */
    CompletableFuture<Version> register(RegisterSchemaRequest in) {
        String subject = SubjectNames.checked(in.getSubject());
        if (in.getId() < 0)
            throw new SchemaException(SchemaError.ID_CONFLICT, "an id must be positive, not " + in.getId());
        if (in.getVersion() != 0) RegistryMessages.number(in.getVersion());
        return withCandidate(
                        subject,
                        in.getSchema(),
                        false,
                        (candidate, config) -> register(in, candidate, in.getNormalize() || config.normalize()))
                .thenCompose(version ->
                        registry.invalidate(List.of(subject), List.of()).thenApply(done -> version));
    }

    private CompletableFuture<Version> register(RegisterSchemaRequest in, Candidate candidate, boolean normalize) {
        Register request =
                new Register(in.getSubject(), candidate.content(normalize), in.getId(), in.getVersion(), null);
        CompatibilityCheck check = new CompatibilityCheck(context, parsing, candidate.parsed());
        long deadlineNanos = System.nanoTime() + context.timeout().toNanos();
        List<UUID> forms = candidate.fingerprints(normalize);
        if (forms.size() == 1 || in.getId() != 0 || in.getVersion() != 0) return submit(request, check, deadlineNanos);
        // the subject may have the schema from before normalization was asked for
        return Refusals.ifFound(registry.ask(new SchemaRequest.Find(in.getSubject(), forms, false)))
                .thenCompose(found ->
                        found.isPresent() ? completedFuture(found.get()) : submit(request, check, deadlineNanos));
    }

    private CompletableFuture<Version> submit(Register request, CompatibilityCheck check, long deadlineNanos) {
        return registry.ask(request).thenCompose(reply -> {
            if (!(reply instanceof NeedsCheck needed)) return completedFuture((Version) reply);
            if (request.checked() != null && System.nanoTime() - deadlineNanos > 0)
                throw new SchemaException(
                        SchemaError.UNAVAILABLE,
                        "subject \"" + request.subject() + "\" kept changing while the schema was checked; try again");
            CheckBasis basis = needed.basis();
            return check.againstSubject(basis.level(), needed.latest()).thenCompose(problems -> {
                if (!problems.isEmpty())
                    throw new SchemaException(
                            SchemaError.INCOMPATIBLE,
                            "the schema is incompatible with subject \"" + request.subject() + "\" at level "
                                    + basis.level() + ": " + String.join("; ", problems));
                return submit(
                        new Register(request.subject(), request.schema(), request.id(), request.version(), basis),
                        check,
                        deadlineNanos);
            });
        });
    }

    CompletableFuture<Version> find(FindSchemaRequest in) {
        String subject = SubjectNames.checked(in.getSubject());
        return withCandidate(
                subject,
                in.getSchema(),
                true,
                (candidate, config) -> registry.ask(new SchemaRequest.Find(
                        subject,
                        candidate.fingerprints(in.getNormalize() || config.normalize()),
                        in.getIncludeDeleted())));
    }

    /** Any schema is compatible with a subject that has no version. */
    CompletableFuture<CheckSchemaResponse> check(CheckSchemaRequest in) {
        String subject = SubjectNames.checked(in.getSubject());
        boolean asRegistration = in.getVersion() == 0;
        int version = asRegistration ? SubjectVersion.LATEST : RegistryMessages.numberOrLatest(in.getVersion());
        return withCandidate(subject, in.getSchema(), false, (candidate, config) -> {
            CompatibilityLevel level = config.compatibility();
            CompatibilityCheck check = new CompatibilityCheck(context, parsing, candidate.parsed());
            return compared(subject, version)
                    .thenCompose(found -> asRegistration && found.isPresent()
                            ? check.againstSubject(level, found.get())
                            : check.against(level, found.stream().toList()))
                    .thenApply(problems -> CheckSchemaResponse.newBuilder()
                            .setCompatible(problems.isEmpty())
                            .addAllProblems(problems)
                            .setCompatibility(level.name())
                            .build());
        });
    }

    private CompletableFuture<Optional<SubjectVersion>> compared(String subject, int version) {
        return Refusals.ifFound(
                registry.ask(new SchemaRequest.GetVersion(subject, version, false))
                        .thenApply(found -> Optional.of(found.version())),
                missing -> {
                    if (version == SubjectVersion.LATEST) return Optional.empty();
                    throw new SchemaException(SchemaError.VERSION_NOT_FOUND, missing.getMessage());
                });
    }

    /** Runs {@code work} in the subject's lane, on the parsers' executor. */
    private <T> CompletableFuture<T> withCandidate(
            String subject,
            SchemaDefinition schema,
            boolean includeDeleted,
            BiFunction<Candidate, EffectiveConfig, CompletableFuture<T>> work) {
        return registry.ask(new SchemaRequest.GetConfig(subject))
                .thenCompose(config -> lanes.run(subject, () -> parsing.candidate(schema, includeDeleted)
                        .thenComposeAsync(candidate -> work.apply(candidate, config.effective()), context.executor())));
    }
}

package akkord.protocol.services.payload;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaLookup;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionFilter;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.limits.Steps;
import akkord.protocol.schemas.wire.SchemaId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry as one batch, request or query sees it: each question is asked once. Used by one thread at a time.
 *
 * <p>The lookups return at once. If the node's cache lacks an answer they throw {@link Pending}, and {@link #run} or {@link #await}
 * starts the task again when the answer is there. So a registry that is away holds up no thread that checks records.
 */
final class SchemaSession {

    static final class Pending extends RuntimeException {

        private final transient CompletableFuture<?> answer;

        private Pending(CompletableFuture<?> answer) {
            super(null, null, false, false);
            this.answer = answer;
        }
    }

    private record Membership(String subject, int id) {}

    private final PayloadContext context;
    private final SchemaLookup lookup;
    private final boolean failsFast;
    private final Map<SchemaId, CompletableFuture<Optional<ResolvedSchema>>> byId = new HashMap<>();
    private final Map<String, CompletableFuture<Optional<ResolvedSchema>>> latest = new HashMap<>();
    private final Map<Membership, CompletableFuture<Boolean>> memberships = new HashMap<>();
    private final Map<Integer, CompletableFuture<List<SubjectVersion>>> versions = new HashMap<>();
    private long startNanos;
    private long startCpuNanos;

    /** The CPU time of the turns that ended with {@link #yieldThread}. */
    private long spentNanos;

    SchemaSession(PayloadContext context) {
        this(context, false);
    }

    private SchemaSession(PayloadContext context, boolean failsFast) {
        this.context = context;
        this.lookup = context.registry().lookup();
        this.failsFast = failsFast;
    }

    /** A session whose lookups fail quickly during a {@link RegistryOutage}. */
    static SchemaSession forDecoding(PayloadContext context) {
        return new SchemaSession(context, true);
    }

    /** Runs the task on the context's threads, again after each {@link Pending}. */
    <T> CompletableFuture<T> run(Supplier<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        submit(task, result);
        return result;
    }

    private <T> void submit(Supplier<T> task, CompletableFuture<T> result) {
        CompletableFuture.supplyAsync(
                        () -> {
                            restartClock();
                            return task.get();
                        },
                        context.executor())
                .whenComplete((value, failure) -> {
                    if (failure == null) result.complete(value);
                    else if (failure.getCause() instanceof Pending pending)
                        pending.answer.whenComplete((answer, failed) -> submit(task, result));
                    else result.completeExceptionally(failure);
                });
    }

    /** As {@link #run}, on the calling thread, which blocks. The registry's requests have a timeout. */
    <T extends @Nullable Object> T await(Supplier<T> task) {
        while (true) {
            try {
                return task.get();
            } catch (Pending pending) {
                pending.answer.handle((answer, failed) -> null).join();
                restartClock();
            }
        }
    }

    /** On the thread that does the work. */
    void restartClock() {
        startNanos = System.nanoTime();
        startCpuNanos = Steps.threadCpuNanos();
    }

    /** The time since the task was last started on a thread. */
    long turnNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Ends this turn of a task of {@link #run}, which is started again behind the tasks that wait for a thread. */
    void yieldThread() {
        spentNanos += Steps.threadCpuNanos() - startCpuNanos;
        throw new Pending(CompletableFuture.completedFuture(null));
    }

    /** By CPU time, so that a pause of the node refuses no record. The cheaper clock is read first. */
    boolean isOutOfTime() {
        long nanosMax = context.timeMax().toNanos() - spentNanos;
        return System.nanoTime() - startNanos > nanosMax && Steps.threadCpuNanos() - startCpuNanos > nanosMax;
    }

    /** Each payload has a limit of steps, but a batch can hold thousands that come close to it. */
    void requireTime(ErrorCode code, String work) {
        if (isOutOfTime())
            throw new RefusedException(
                    code,
                    work + " takes more than " + context.timeMax().toMillis()
                            + " ms of CPU time (akkord.payloads.time-max)");
    }

    Optional<ResolvedSchema> find(SchemaId id) {
        if (id instanceof SchemaId.Numeric numeric && numeric.id() <= 0) return Optional.empty();
        return now(byId.computeIfAbsent(
                id,
                first -> limited(
                        id instanceof SchemaId.Guid guid
                                ? lookup.byGuid(guid.guid())
                                : lookup.byId(((SchemaId.Numeric) id).id()))));
    }

    boolean wasAskedFor(SchemaId id) {
        return byId.containsKey(id);
    }

    Optional<ResolvedSchema> latest(String subject) {
        return now(latest.computeIfAbsent(subject, lookup::latest));
    }

    boolean isVersionOf(String subject, int id) {
        return now(memberships.computeIfAbsent(
                new Membership(subject, id), first -> limited(lookup.contains(subject, id))));
    }

    /** Always asks the registry. */
    List<String> subjectsOf(int id) {
        return now(versions.computeIfAbsent(
                        id, first -> limited(context.registry().versions(VersionFilter.ofId(id)))))
                .stream()
                .map(SubjectVersion::subject)
                .distinct()
                .toList();
    }

    /** @throws InvalidPayloadException if the schema exceeds limits that were lowered since it was registered */
    ParsedSchema parsed(ResolvedSchema schema) {
        try {
            return schema.derived(ParsedSchema.class, first -> context.parser()
                    .parse(new SchemaSource(first.type(), first.text(), first.referencedTexts())));
        } catch (InvalidSchemaException unusable) {
            throw new InvalidPayloadException("the schema cannot be used: " + unusable.getMessage());
        }
    }

    private <T> CompletableFuture<T> limited(CompletableFuture<T> answer) {
        return failsFast ? context.outage().limit(answer) : answer;
    }

    private static <T> T now(CompletableFuture<T> answer) {
        if (!answer.isDone()) throw new Pending(answer);
        return answer.join();
    }
}

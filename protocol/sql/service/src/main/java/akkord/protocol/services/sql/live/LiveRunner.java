package akkord.protocol.services.sql.live;

import static akkord.protocol.services.sql.live.LiveStore.await;

import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.engine.LiveWork;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.UserGroups;
import akkord.protocol.security.authentication.Identity;
import akkord.protocol.security.authentication.IdentitySources;
import akkord.protocol.security.authentication.UserSource;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.access.Logins;
import akkord.protocol.services.access.StoredGroups;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.sql.process.EngineStatement;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.time.Backoff;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one named live query on a thread of its own, until the query is paused or dropped or the thread is interrupted.
 *
 * <p>Results and the checkpoint that follows them are one transaction. Each attempt first fences all earlier ones, on any node, and
 * only then reads the definition and the last checkpoint. So each result is committed once, even if two nodes run the query for a time.
 */
final class LiveRunner {

    private static final Logger LOG = LoggerFactory.getLogger(LiveRunner.class);

    private static final FromEngine DONE = FromEngine.newBuilder()
            .setResponse(SqlResponse.newBuilder().setDone(SqlDone.getDefaultInstance()))
            .build();
    private static final int FATAL_WORK_MAX = 1000;
    private static final long FIRST_BACKOFF_MILLIS = 250;

    /** A quota that is raised or removed ends a pause within this time. */
    private static final long QUOTA_CHECK_MILLIS = 1000;

    final LiveMetrics metrics;
    private final LiveContext context;
    private final LiveStore store;
    private final String name;
    private long backoffMillis = FIRST_BACKOFF_MILLIS;
    private String error = "";
    /** Whether the query has exceeded its memory or its time. */
    private boolean isIsolated;

    /** The records and groups at which it has done so, oldest first. */
    private final List<LiveWork> fatalWork = new ArrayList<>();

    private volatile @Nullable Attempt running;

    private record Attempt(
            LiveDefinition definition, boolean keepsErrors, CompletableFuture<Optional<FromEngine>> pull) {}

    /** For definitions of 0.3.0, which do not record it. */
    private boolean hasSeenOwner;

    /** As of the start of the present attempt. */
    private boolean keepsErrors;

    LiveRunner(LiveContext context, LiveStore store, String name) {
        this.context = context;
        this.store = store;
        this.name = name;
        metrics = new LiveMetrics(name);
    }

    /** Ends the present attempt if the query was paused, dropped or altered, or the feature level raised. A query without input would not notice that. Any thread. */
    void check(Map<String, LiveDefinition> definitions) {
        Attempt attempt = running;
        if (attempt != null
                && (!attempt.definition().equals(definitions.get(name))
                        || attempt.keepsErrors() != context.keepsErrors()))
            attempt.pull().complete(Optional.of(DONE));
    }

    void run() throws InterruptedException {
        while (true) {
            try {
                if (!attempt()) return;
                continue;
            } catch (RuntimeException failure) {
                String message = failure instanceof SqlFailure known
                        ? known.getMessage() + (known.hint().isEmpty() ? "" : ". " + known.hint())
                        : CallFailure.of(failure).getMessage();
                if (!String.valueOf(message).equals(error))
                    LOG.info("the live query {} was interrupted: {}", name, message);
                error = String.valueOf(message);
                metrics.failed();
            }
            pause(backoffMillis);
            backoffMillis =
                    new Backoff(1, context.settings().live().retryBackoffMax().toMillis()).after(backoffMillis);
        }
    }

    /** Returns false if the query is not to run, and true if it is to be started again. */
    private boolean attempt() throws InterruptedException {
        LiveStore.Writer writer = store.writerOf(name);
        LiveDefinition definition = store.definitions().get(name);
        if (definition == null || definition.getPaused()) return false;
        LiveStatus stored = store.statuses(true).get(name);
        LiveStatus.Builder status = LiveStatus.newBuilder()
                .setId(definition.getId())
                .setNode(context.nodeId())
                .setCheckpoint(
                        stored != null && stored.getId().equals(definition.getId())
                                ? stored.getCheckpoint()
                                : definition.getStart());
        if (stored != null && stored.getVersion() != definition.getVersion())
            status.getCheckpointBuilder()
                    .clearViews()
                    .putAllViews(definition.getStart().getViewsMap())
                    .clearColumns()
                    .addAllColumns(
                            stored.getId().equals(definition.getId())
                                    ? AlteredColumns.of(definition.getStart(), stored.getCheckpoint())
                                    : definition.getStart().getColumnsList());
        boolean isSameVersion = stored != null
                && stored.getId().equals(definition.getId())
                && stored.getVersion() == definition.getVersion();
        hasSeenOwner = (stored != null && isSameVersion && stored.getOwnerHasPassword())
                || context.hasPassword(owner(definition));
        status.setOwnerHasPassword(hasSeenOwner);
        if (!isSameVersion) fatalWork.clear();
        commit(writer, status.setVersion(definition.getVersion()).setError(error));
        requireOwner(definition);
        CallerServices asOwner = logIn(definition);
        awaitQuota(writer, definition, status);
        keepsErrors = context.keepsErrors();
        RunStatement.Builder statement = RunStatement.newBuilder()
                .setRequest(SqlRequest.newBuilder()
                        .setStatement(definition.getSelect())
                        .setTimeZone(definition.getTimeZone()))
                .setLive(context.options(definition))
                .setHasExceededMemory(isIsolated)
                .addAllFatalWork(fatalWork)
                .setTarget(new LiveTopics(context).target(name, definition))
                .setCheckpoint(status.getCheckpoint());
        EngineStatement outputs = context.running().apply(asOwner, statement);
        try {
            copy(outputs, asOwner.login(), writer, definition, status.setError(""));
            return true;
        } finally {
            running = null;
            outputs.close();
        }
    }

    private void copy(
            EngineStatement outputs,
            Login owner,
            LiveStore.Writer writer,
            LiveDefinition definition,
            LiveStatus.Builder status)
            throws InterruptedException {

        while (true) {
            CompletableFuture<Optional<FromEngine>> pull =
                    outputs.next().thenApply(next -> next).toCompletableFuture();
            running = new Attempt(definition, keepsErrors, pull);
            FromEngine output =
                    await(pull).orElseThrow(() -> new SqlFailure(SqlState.ADMIN_SHUTDOWN, "the node is stopping"));
            requireOwner(definition);
            // The next attempt runs with the owner's current groups.
            if (!owner.holds().getAsBoolean()) return;
            SqlResponse response = output.getResponse();
            if (response.hasError()) throw failure(output);
            if (response.hasDone()) return;
            if (output.hasWrite()) write(writer, owner.caller(), definition, output.getWrite());
            if (output.hasCheckpoint()) {
                commit(writer, status.setCheckpoint(context.storable(output.getCheckpoint())));
                backoffMillis = FIRST_BACKOFF_MILLIS;
                error = "";
                awaitQuota(writer, definition, status);
            }
        }
    }

    /** Returns the owner's services. LDAP is asked for the owner's current groups; other groups count for their lifetime. */
    private CallerServices logIn(LiveDefinition definition) throws InterruptedException {
        Caller owner = owner(definition);
        IdentitySources sources = context.identities();
        if (definition.getOwnerGroups().getSource().equals(UserSource.LDAP.word())) {
            Identity found = await(sources.lookUp(owner.name()).exceptionally(failure -> {
                        throw Logins.refusal(failure);
                    }))
                    .orElseThrow(() -> new SqlFailure(
                            SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                            "its owner " + owner.principal() + " is no longer in the directory"));
            return context.services().apply(owner.withGroups(found.groups()), found.confirmed());
        }
        LongSupplier ageMillis = () -> System.currentTimeMillis() - definition.getOwnerGroupsMs();
        UserGroups groups = StoredGroups.read(definition.getOwnerGroups(), ageMillis.getAsLong(), sources);
        boolean canLapse = !groups.unknown() && !groups.equals(UserGroups.NONE);
        return context.services()
                .apply(
                        owner.withGroups(groups),
                        () -> !canLapse
                                || ageMillis.getAsLong()
                                        <= sources.storedGroupsLifetime().toMillis());
    }

    /** Remembers at which work the query has exceeded its memory or its time, so that the next attempt narrows that down. */
    private SqlFailure failure(FromEngine last) {
        SqlFailure failure = SqlErrors.of(last.getResponse().getError());
        if (failure.state() != SqlState.OUT_OF_MEMORY && failure.state() != SqlState.QUERY_CANCELED) return failure;
        isIsolated = true;
        if (!last.hasFatalWork()) return failure;
        LiveWork work = last.getFatalWork();

        fatalWork.removeIf(wider -> wider.getSource().equals(work.getSource())
                && wider.getFirst() <= work.getFirst()
                && work.getLast() <= wider.getLast());
        if (fatalWork.size() == FATAL_WORK_MAX) fatalWork.remove(0);
        fatalWork.add(work);
        backoffMillis = FIRST_BACKOFF_MILLIS;
        return failure;
    }

    private void requireOwner(LiveDefinition definition) {
        if (context.hasPassword(owner(definition))) hasSeenOwner = true;
        else if (hasSeenOwner || definition.getOwnerHasPassword())
            throw new SqlFailure(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "its owner " + definition.getOwner()
                            + " was removed: drop the query, and create it as another user");
    }

    /** Called between transactions, since an open one would hold back its readers and time out. */
    private void awaitQuota(LiveStore.Writer writer, LiveDefinition definition, LiveStatus.Builder status)
            throws InterruptedException {
        while (true) {
            long millis = TimeUnit.NANOSECONDS.toMillis(context.quota().use(owner(definition), 0));
            if (millis <= 0) return;
            pause(Math.min(QUOTA_CHECK_MILLIS, millis));
            // Fails if the query was paused, dropped or moved meanwhile.
            if (millis > QUOTA_CHECK_MILLIS) commit(writer, status);
        }
    }

    /** Nothing counts the latch down: only an interrupt ends the pause early. */
    private static void pause(long millis) throws InterruptedException {
        new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
    }

    private void commit(LiveStore.Writer writer, LiveStatus.Builder status) throws InterruptedException {
        writer.put(LiveStore.STATUSES, name, status.build());
        writer.commit();
        metrics.committed(status.build());
    }

    private void write(LiveStore.Writer writer, Caller owner, LiveDefinition definition, ProduceRequest request)
            throws InterruptedException {
        if (request.getTopic().equals(LiveTopics.ownErrorsTopic(name, definition)))
            new LiveTopics(context).createOwnErrorsTopic(request.getTopic());
        else if (LiveTopics.named(definition).noneMatch(request.getTopic()::equals))
            throw new SqlFailure(SqlState.INTERNAL_ERROR, "the engine has sent records for another topic");
        else context.rights().apply(owner).require(Operation.WRITE, Resource.topic(request.getTopic()));
        writer.write(request.toBuilder());
        context.quota()
                .use(
                        owner(definition),
                        request.getRecordsList().stream()
                                .mapToLong(record -> record.getKey().size()
                                        + record.getValue().size())
                                .sum());
    }

    private static Caller owner(LiveDefinition definition) {
        try {
            return new Caller(
                    definition.getOwner(),
                    InetAddress.getByAddress(definition.getOwnerAddress().toByteArray()),
                    false);
        } catch (UnknownHostException malformed) {
            throw new SqlFailure(SqlState.DATA_CORRUPTED, "the definition has no valid address of its owner");
        }
    }
}

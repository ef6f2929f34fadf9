package akkord.protocol.services.sql.live;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.v1.RestoreLiveQueryRequest;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRows;
import akkord.protocol.metrics.Family;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A node's part in the named live queries: it executes their statements, and runs those that the cluster gives it. Any thread. */
public final class NamedQueries {

    private static final int THREADS = 3;
    private static final int THREAD_IDLE_SECONDS = 60;

    private record Running(long definitionsEnd, Map<String, LiveDefinition> definitions) {}

    private final LiveContext context;
    private final LiveStore store;
    private final ThreadPoolExecutor threads;
    private final Map<Thread, LiveRunner> runners = new ConcurrentHashMap<>();
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile Running running = new Running(0, Map.of());

    public NamedQueries(LiveContext context) {
        this.context = context;
        store = new LiveStore(context);
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(Math.max(1, context.settings().waitingMax())),
                new ThreadFactoryBuilder()
                        .setNameFormat("akkord-live-admin-%d")
                        .setDaemon(true)
                        .build());
        threads.allowCoreThreadTimeOut(true);
    }

    /** For any statement but {@link LiveStatement.Subscribe}. */
    public Source<SqlResponse, NotUsed> execute(LiveStatement statement, SqlRequest request, CallerServices caller) {
        return Source.lazyCompletionStage(() -> blocking(() -> responses(statement, request, caller))
                        .exceptionally(failure -> List.of(SqlErrors.response(SqlErrors.of(failure)))))
                .mapConcat(responses -> responses);
    }

    /** The names of the queries that are not paused. */
    public CompletionStage<List<String>> running() {
        return blocking(() -> {
            long end = store.definitionsEnd();
            if (end != running.definitionsEnd()) running = new Running(end, store.definitions());
            Map<String, LiveDefinition> definitions = running.definitions();
            runners.values().forEach(runner -> runner.check(definitions));
            return definitions.entrySet().stream()
                    .filter(query -> !query.getValue().getPaused())
                    .map(Map.Entry::getKey)
                    .toList();
        });
    }

    /**
     * Runs a query on this node. Returns the action that stops it.
     *
     * @param whenEnded called when the query is paused, dropped or stopped
     */
    public Runnable start(String name, Runnable whenEnded) {
        LiveRunner runner = new LiveRunner(context, store, name);
        Thread thread = new Thread(
                () -> {
                    try {
                        if (!threads.isShutdown()) runner.run();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    } finally {
                        runners.remove(Thread.currentThread());
                        whenEnded.run();
                    }
                },
                "akkord-live-" + name);
        thread.setDaemon(true);
        runners.put(thread, runner);
        thread.start();
        return thread::interrupt;
    }

    /** Adds a query of another cluster with its checkpoint.  */
    public CompletionStage<?> restore(RestoreLiveQueryRequest query) {
        return blocking(() -> {
            LiveDefinition definition = OldDialect.pause(LiveDefinition.parseFrom(query.getDefinition()));
            LiveStatus status = query.getStatus().isEmpty() ? null : LiveStatus.parseFrom(query.getStatus());
            store.create();
            store.changeDefinitions(writer -> {
                LiveDefinition present = store.definitions().get(query.getName());
                // An interrupted restore has added it, and it may have run since.
                if (definition.equals(present)) return;
                if (present != null)
                    throw new RefusedException(
                            ErrorCode.TOPIC_ALREADY_EXISTS, "the cluster has a live query of that name");
                writer.put(LiveStore.STATUSES, query.getName(), status);
                writer.put(LiveStore.DEFINITIONS, query.getName(), definition);
            });
            return definition;
        });
    }

    /** Returns the topics whose values a query's own topic for errors may show; empty if no query has that topic. */
    public CompletionStage<Optional<List<String>>> topicsShownIn(String errorsTopic) {
        return blocking(() -> {
            for (Map.Entry<String, LiveDefinition> query : store.definitions().entrySet())
                if (LiveTopics.ownErrorsTopic(query.getKey(), query.getValue()).equals(errorsTopic))
                    return Optional.ofNullable(store.statuses(true).get(query.getKey()))
                            .filter(status ->
                                    status.getId().equals(query.getValue().getId()))
                            .<List<String>>map(status -> status.getCheckpoint().getReadTopicsList())
                            .filter(topics -> !topics.isEmpty());
            return Optional.empty();
        });
    }

    /** Reports the queries that run here, and starts to measure their lag for the next report. */
    public List<Family> metrics() {
        // A query that is starting again may have two runners for a moment.
        Map<String, LiveMetrics> here = new TreeMap<>();
        runners.forEach((thread, runner) -> here.put(thread.getName(), runner.metrics));
        if (!here.isEmpty() && !isMeasuring.getAndSet(true))
            blocking(() -> {
                        for (LiveMetrics query : here.values()) query.measureLag(context);
                        return here;
                    })
                    .whenComplete((measured, failure) -> isMeasuring.set(false));
        return LiveMetrics.of(List.copyOf(here.values()));
    }

    public void close() {
        threads.shutdown();
        runners.keySet().forEach(Thread::interrupt);
    }

    private List<SqlResponse> responses(LiveStatement statement, SqlRequest request, CallerServices caller)
            throws InterruptedException {
        List<SqlNotice> notices = new ArrayList<>();
        LiveChanges changes = new LiveChanges(context, store, caller, notices::add);
        List<SqlResponse> responses = new ArrayList<>();
        SqlColumns columns = statement instanceof LiveStatement.Show show
                ? LiveListing.columns(show)
                : SqlColumns.getDefaultInstance();
        responses.add(SqlResponse.newBuilder().setColumns(columns).build());
        SqlDone.Builder done = SqlDone.newBuilder();
        if (request.getDescribeOnly()) done.setCommand("DESCRIBE");
        else if (statement instanceof LiveStatement.Show show) {

            SqlRows rows = new LiveListing(context, store, changes).rows(show, notices::add);
            if (rows.getRowsCount() > 0)
                responses.add(SqlResponse.newBuilder().setRows(rows).build());

            done.setCommand("SELECT").setRows(rows.getRowsCount());
        } else done.setCommand(change(statement, request, changes) + " LIVE QUERY");
        notices.forEach(notice ->
                responses.add(SqlResponse.newBuilder().setNotice(notice).build()));
        responses.add(SqlResponse.newBuilder().setDone(done).build());
        return responses;
    }

    private static String change(LiveStatement statement, SqlRequest request, LiveChanges changes)
            throws InterruptedException {
        if (statement instanceof LiveStatement.Create create) {
            changes.create(create, request);
            return "CREATE";
        }
        if (statement instanceof LiveStatement.Alter alter) {
            changes.alter(alter);
            return "ALTER";
        }
        if (statement instanceof LiveStatement.Pause pause) {
            changes.setPaused(pause.name(), true);
            return "PAUSE";
        }
        if (statement instanceof LiveStatement.Resume resume) {
            changes.setPaused(resume.name(), false);
            return "RESUME";
        }
        if (statement instanceof LiveStatement.Retry retry) {
            changes.retry(retry.name());
            return "RETRY";
        }
        changes.drop((LiveStatement.Drop) statement);
        return "DROP";
    }

    private <T> CompletableFuture<T> blocking(Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    result.complete(task.call());
                } catch (Exception failure) {
                    result.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(new SqlFailure(
                    SqlState.INSUFFICIENT_RESOURCES,
                    "the node is stopping, or too many statements about live queries wait (akkord.sql.waiting-max)"));
        }
        return result;
    }
}

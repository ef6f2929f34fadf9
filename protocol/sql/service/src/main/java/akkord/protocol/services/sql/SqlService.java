package akkord.protocol.services.sql;

import akka.NotUsed;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.security.Caller;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.sql.live.LiveContext;
import akkord.protocol.services.sql.live.LiveStatement;
import akkord.protocol.services.sql.live.NamedQueries;
import akkord.protocol.services.sql.process.EngineCommand;
import akkord.protocol.services.sql.process.EnginePool;
import akkord.protocol.services.sql.process.EngineStatement;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.services.sql.process.SqlSettings;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The gRPC service {@code Sql}. A node creates it for the first statement. Any thread. */
public final class SqlService {

    /** The SQL name of a caller that has not logged in. */
    private static final String DEFAULT_USER = "akkord";

    /** For the quotas of named live queries. */
    private static final String LIVE_CLIENT_ID = "akkord-live-query";

    /** The heap that a decoded field summary takes besides its name. */
    private static final int FIELD_BYTES = 150;

    private final SqlContext context;
    private final SqlSettings settings;
    private final EnginePool queries;

    /** Apart from the named queries, whose process a client's statement should not get killed. */
    private final EnginePool subscriptions;

    private final EnginePool namedPool;

    private final NamedQueries named;

    /** Kept here because engine processes come and go. */
    private final Cache<String, TopicColumns> columns;

    public SqlService(SqlContext context) {
        this.context = context;
        settings = SqlSettings.from(context.system().settings().config());
        queries = pool(
                "query",
                settings.niceness(),
                new EnginePool.Size(
                        settings.runningMax(), settings.runningMax(), settings.waitingMax(), "akkord.sql.running-max"));
        subscriptions = pool(
                "subscriptions",
                0,
                new EnginePool.Size(
                        settings.live().processesMax(),
                        settings.live().subscriptionsMax(),
                        settings.waitingMax(),
                        "akkord.sql.live.subscriptions-max"));
        // A query that is started again may find its earlier run still there.
        namedPool = pool(
                "named",
                0,
                new EnginePool.Size(
                        settings.live().processesMax(),
                        settings.live().namedMax(),
                        settings.live().namedMax(),
                        "akkord.sql.live.named-max"));

        QueryTurns turns = new QueryTurns(
                Math.max(1, context.system().settings().config().getInt("akkord.grpc.query.running-max") / 2));
        named = new NamedQueries(new LiveContext(
                context.system(),
                context.nodeId(),
                context.metadata(),
                context.configs(),
                context.creation(),
                settings,
                context::rights,
                (caller, bytes) -> context.quotas().use(caller, LIVE_CLIENT_ID, QuotaKind.PRODUCER_BYTE_RATE, bytes),
                context.identities(),
                (caller, holds) -> context.services()
                        .apply(Login.permanent(caller, LIVE_CLIENT_ID).onlyWhile(holds)),
                (caller, statement) -> run(queries, caller, statement),
                (caller, statement) -> EngineStatement.start(
                        namedPool,
                        caller.caller(),
                        complete(caller, statement),
                        reads(
                                caller,
                                statement,
                                request -> turns.inTurn(
                                        caller.caller(),
                                        caller.service(Query.class).query(request))),
                        NodeMemory.of(context.system()))));
        columns = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(settings.rememberedColumnsBytesMax())
                .<String, TopicColumns>weigher(
                        (id, known) -> known.getSerializedSize() + FIELD_BYTES * known.getFieldsCount())
                .build();
    }

    /** The service as it runs statements for this caller. */
    public Sql of(CallerServices caller) {
        return request -> {
            try {
                check(request);
                return execute(caller, request);
            } catch (SqlFailure refused) {
                return Source.single(SqlErrors.response(refused));
            }
        };
    }

    /** Ends all statements, and completes when no engine process is left. */
    public CompletionStage<?> close() {
        named.close();
        return CompletableFuture.allOf(Stream.of(queries, subscriptions, namedPool)
                .map(pool -> pool.close().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    SqlContext context() {
        return context;
    }

    public NamedQueries named() {
        return named;
    }

    private EnginePool pool(String name, int niceness, EnginePool.Size size) {
        return new EnginePool(
                context.system(),
                new EngineCommand(settings, niceness, context.version()),
                context.folder().resolve(name),
                size);
    }

    private void check(SqlRequest request) {
        checkEnabled();
        if (request.getSerializedSize() > settings.statementBytesMax())
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the statement and its parameters have " + request.getSerializedSize() + " bytes, more than "
                            + settings.statementBytesMax() + " (akkord.sql.statement-size-max)");
    }

    private void checkEnabled() {
        if (!settings.enabled())
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "SQL is turned off on this node (akkord.sql.enabled)");
    }

    private Source<SqlResponse, NotUsed> execute(CallerServices caller, SqlRequest request) {
        Optional<TableStatement> table = TableStatement.parse(request.getStatement());
        if (table.isPresent())
            return declare(request, table.get().command(), () -> table.get().execute(context, caller));
        Optional<ViewStatement> view = ViewStatement.parse(request.getStatement());
        if (view.isPresent())
            return declare(request, view.get().command(), () -> view.get()
                    .execute(context, caller, check -> run(queries, caller, check)
                            .runWith(Sink.last(), context.system())));
        Optional<LiveStatement> live =
                LiveStatement.parse(request.getStatement(), settings.live().lateness());
        if (live.isEmpty())
            return run(queries, caller, RunStatement.newBuilder().setRequest(request))
                    .map(FromEngine::getResponse);
        if (!(live.get() instanceof LiveStatement.Subscribe subscribe))
            return named.execute(live.get(), request, caller);
        RunStatement.Builder statement = RunStatement.newBuilder()
                .setRequest(request.toBuilder().setStatement(subscribe.select()))
                .setLive(subscribe.options().toBuilder()
                        .setLenient(subscribe.options().getLenient() || request.getLenient()));
        return run(subscriptions, caller, statement)
                .filter(FromEngine::hasResponse)
                .map(FromEngine::getResponse);
    }

    private Source<SqlResponse, NotUsed> declare(
            SqlRequest request, String command, Supplier<CompletionStage<?>> change) {
        List<SqlResponse> done = List.of(
                SqlResponse.newBuilder()
                        .setColumns(SqlColumns.getDefaultInstance())
                        .build(),
                SqlResponse.newBuilder()
                        .setDone(SqlDone.newBuilder().setCommand(command))
                        .build());
        if (request.getDescribeOnly()) return Source.from(done);
        return Source.lazyCompletionStage(() -> CompletableFuture.completedFuture(command)
                        .thenCompose(begun -> change.get())
                        .handle((result, failure) ->
                                failure == null ? done : List.of(SqlErrors.response(SqlErrors.of(failure)))))
                .mapConcat(responses -> responses);
    }

    private Source<FromEngine, NotUsed> run(EnginePool pool, CallerServices caller, RunStatement.Builder statement) {
        return EngineStatement.source(
                pool,
                caller.caller(),
                complete(caller, statement),
                () -> reads(caller, statement, request -> caller.service(Query.class)
                        .query(request)),
                NodeMemory.of(context.system()));
    }

    private TopicReads reads(CallerServices caller, RunStatement.Builder statement, Query search) {
        return new TopicReads(
                context,
                caller,
                new ErrorsAccess(named(), statement.build(), context.rights(caller.caller())),
                search,
                columns,
                settings.liveRecordBytesMax());
    }

    private RunStatement complete(CallerServices caller, RunStatement.Builder statement) {
        checkEnabled();
        Caller who = caller.caller();
        statement.setUser(who.principal().equals(Caller.ANONYMOUS) ? DEFAULT_USER : who.name());
        if (statement.hasLive())
            statement.setMayReadView(mayReadView(statement.getRequest().getStatement()));
        return statement.build();
    }

    /** A name with dots may be written in several parts, so its last part decides. */
    private boolean mayReadView(String query) {
        UnaryOperator<String> lastPart =
                name -> name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        Set<String> names =
                Lexer.tokens(query).stream().map(Token::text).map(lastPart).collect(Collectors.toSet());
        return context.metadata().image().topics().values().stream()
                .anyMatch(topic -> ViewStatement.isView(topic) && names.contains(lastPart.apply(topic.name())));
    }
}

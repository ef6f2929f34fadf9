package akkord.protocol.services.sql;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.security.Caller;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.sql.process.EngineCommand;
import akkord.protocol.services.sql.process.EnginePool;
import akkord.protocol.services.sql.process.EngineStatement;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.services.sql.process.SqlSettings;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.concurrent.CompletionStage;

/** The gRPC service {@code Sql}. A node creates it for the first statement. Any thread. */
public final class SqlService {

    /** The SQL name of a caller that has not logged in. */
    private static final String DEFAULT_USER = "akkord";

    /** The heap that a decoded field summary takes besides its name. */
    private static final int FIELD_BYTES = 150;

    private final SqlContext context;
    private final SqlSettings settings;
    private final EnginePool queries;

    /** Kept here because engine processes come and go. */
    private final Cache<String, TopicColumns> columns;

    public SqlService(SqlContext context) {
        this.context = context;
        settings = SqlSettings.from(context.system().settings().config());
        queries = new EnginePool(
                context.system(),
                new EngineCommand(settings, context.version()),
                context.folder().resolve("query"),
                new EnginePool.Size(settings.runningMax(), 1, settings.waitingMax(), "akkord.sql.running-max"));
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
        return queries.close();
    }

    private void check(SqlRequest request) {
        if (!settings.enabled())
            throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "SQL is turned off on this node (akkord.sql.enabled)");
        if (request.getSerializedSize() > settings.statementBytesMax())
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "the statement and its parameters have " + request.getSerializedSize() + " bytes, more than "
                            + settings.statementBytesMax() + " (akkord.sql.statement-size-max)");
    }

    private Source<SqlResponse, NotUsed> execute(CallerServices caller, SqlRequest request) {
        Caller who = caller.caller();
        RunStatement run = RunStatement.newBuilder()
                .setRequest(request)
                .setUser(who.principal().equals(Caller.ANONYMOUS) ? DEFAULT_USER : who.name())
                .build();
        return EngineStatement.source(
                queries, run, () -> new TopicReads(context, caller, columns), NodeMemory.of(context.system()));
    }
}

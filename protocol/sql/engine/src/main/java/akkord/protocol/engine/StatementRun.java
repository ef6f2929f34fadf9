package akkord.protocol.engine;

import akkord.protocol.engine.duckdb.Database;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.PreparedQuery;
import akkord.protocol.engine.duckdb.ResultRows;
import akkord.protocol.engine.iceberg.TableJobs;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.live.LiveQuery;
import akkord.protocol.engine.plan.KeyLookup;
import akkord.protocol.engine.plan.Plan;
import akkord.protocol.engine.plan.Planner;
import akkord.protocol.engine.topic.Topics;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlDone;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs one statement, on a thread of its own, and always ends it with {@code done} or {@code error}. */
record StatementRun(Supplier<Database> database, EngineSetup setup, SessionLink link, RunStatement statement) {

    void run() {
        SqlResponse.Builder last = SqlResponse.newBuilder();
        try {
            last.setDone(SqlDone.newBuilder().setCommand("SELECT").setRows(execute()));
        } catch (SqlFailure failure) {
            last.setError(error(failure));
        } catch (StackOverflowError tooDeep) {
            last.setError(error(new SqlFailure(SqlState.PROGRAM_LIMIT_EXCEEDED, "the statement is nested too deeply")));
        } catch (RuntimeException | LinkageError bug) {
            bug.printStackTrace();
            last.setError(
                    error(new SqlFailure(SqlState.INTERNAL_ERROR, "the SQL engine failed; the node's log says why")));
        }
        link.finish(last);
    }

    private long execute() {
        SqlRequest request = statement.getRequest();
        Topics topics = new Topics(
                link,
                setup,
                statement.getCheckpoint().getColumnsList(),
                statement.hasLive() ? statement.getLive().getLenient() : request.getLenient());
        topics.readAsOf(request.getSnapshot());
        Optional<KeyLookup> lookup =
                statement.hasLive() || !statement.getDefinesView().isEmpty()
                        ? Optional.empty()
                        : KeyLookup.of(request, topics);
        if (lookup.isPresent()) return lookUp(lookup.get(), topics);
        try (DuckSession duck = database.get().session(request.getTimeZone(), link::checkNotCancelled)) {
            link.onCancel(duck::interrupt);
            if (statement.hasTable()) {
                TableJobs.run(duck, link, setup, statement.getTable());
                return 0;
            }
            Planner planner = new Planner(duck, topics, statement, setup);
            try {
                if (!statement.hasLive()) return query(duck, planner, topics);
                new LiveQuery(duck, link, planner, statement, setup.getRowBytesMax()).run();
                return 0;
            } catch (DuckSession.Failed failed) {
                throw planner.explain(failed);
            }
        }
    }

    private long lookUp(KeyLookup lookup, Topics topics) {
        SqlRequest request = statement.getRequest();
        boolean usesPostgresTypes = request.getPostgresTypes();
        return database.get()
                .withPrepared(
                        new PreparedQuery.Text(
                                lookup.sql(), lookup.rows().types(), request.getTimeZone(), usesPostgresTypes),
                        () -> new ResultRows(lookup.columns(), usesPostgresTypes, setup.getRowBytesMax()),
                        query -> {
                            link.respond(SqlResponse.newBuilder()
                                    .setColumns(columns(topics).addAllColumns(query.columns())));
                            if (request.getDescribeOnly()) return 0;
                            long rows = query.run(
                                    lookup.rows(),
                                    lookup.key(),
                                    batch -> link.respond(
                                            SqlResponse.newBuilder().setRows(batch)));
                            topics.notices()
                                    .forEach(notice -> link.respond(
                                            SqlResponse.newBuilder().setNotice(notice)));
                            return rows;
                        });
    }

    private long query(DuckSession duck, Planner planner, Topics topics) {
        Plan plan = planner.plan();
        ResultRows result =
                new ResultRows(plan.columns(), statement.getRequest().getPostgresTypes(), setup.getRowBytesMax());
        link.respond(SqlResponse.newBuilder()
                .setColumns(
                        columns(topics).addAllColumns(result.columns()).addAllParameterTypes(plan.parameterTypes())));
        if (statement.getRequest().getDescribeOnly()) return 0;
        long rows = result.read(
                duck, plan.sql(), batch -> link.respond(SqlResponse.newBuilder().setRows(batch)));
        Stream.concat(planner.notices().stream(), duck.takeNotices().stream())
                .forEach(notice -> link.respond(SqlResponse.newBuilder().setNotice(notice)));
        return rows;
    }

    /** Begins the first response. Call it when the statement has named all its topics. */
    private SqlColumns.Builder columns(Topics topics) {
        SqlColumns.Builder columns = SqlColumns.newBuilder();
        return statement.getRequest().hasSnapshot() ? columns.setSnapshot(topics.newEnds()) : columns;
    }

    private static SqlError.Builder error(SqlFailure failure) {
        return SqlError.newBuilder()
                .setSqlstate(failure.state().code())
                .setMessage(failure.getMessage())
                .setHint(failure.hint())
                .setPosition(failure.position());
    }
}

package akkord.protocol.door.postgres.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.stream.javadsl.Source;
import akkord.protocol.door.postgres.wire.Formats;
import akkord.protocol.door.postgres.wire.Responses;
import akkord.protocol.door.postgres.wire.Responses.Signal;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Describes and executes a session's portals, for the simple and for the extended protocol. */
final class Executions {

    private static final String UNNAMED = "?column?";
    private static final CompletionStage<?> DONE = completedFuture(null);

    private final Responses out;
    private final Sql sql;
    private final SessionSettings settings;
    private final SessionObjects objects;
    private final TransactionBlock transaction;
    private final BiFunction<Source<SqlResponse, ?>, Integer, Result> start;

    /** The result that the session last waited for. */
    private @Nullable Result current;

    /** @param start takes a statement's responses, and the characters that precede it in the client's text */
    Executions(
            Responses out,
            Sql sql,
            SessionSettings settings,
            SessionObjects objects,
            TransactionBlock transaction,
            BiFunction<Source<SqlResponse, ?>, Integer, Result> start) {
        this.out = out;
        this.sql = sql;
        this.settings = settings;
        this.objects = objects;
        this.transaction = transaction;
        this.start = start;
    }

    void resume() {
        if (current != null) current.advance();
    }

    /** Has no effect on a cursor that waits for the client. */
    void cancel() {
        if (current != null && current.isSending())
            current.stop(new SqlFailure(SqlState.QUERY_CANCELED, "canceling statement due to user request"));
    }

    /** Without running it. */
    CompletionStage<SqlColumns> describe(Prepared statement) {
        transaction.checkAllows(statement.command);
        if (statement.command instanceof Command.SessionQuery own) return completedFuture(SessionQueries.columns(own));
        if (!(statement.command instanceof Command.Query query))
            return columns(new Portal(statement.command, List.of(), Formats.TEXT));
        SqlRequest request =
                request(query, statement.parameters()).setDescribeOnly(true).build();
        Result result = start.apply(sql.execute(request), query.preceding());
        current = result;
        return result.send(Long.MAX_VALUE, row -> {}).thenCompose(none -> result.columns());
    }

    /** Starts the portal's query, if it has one. No columns if it returns no rows. */
    CompletionStage<SqlColumns> columns(Portal portal) {
        transaction.checkAllows(portal.command);
        if (portal.command instanceof Command.Fetch fetch && !fetch.isMove())
            return result(cursor(fetch)).columns();
        if (!(portal.command instanceof Command.Query || portal.command instanceof Command.SessionQuery))
            return completedFuture(SqlColumns.getDefaultInstance());
        return result(portal).columns();
    }

    /** In the simple protocol a binary cursor decides the format of its rows. */
    Formats simpleFormats(Command command) {
        return command instanceof Command.Fetch fetch ? cursor(fetch).formats : Formats.TEXT;
    }

    CompletionStage<?> execute(Portal portal, long rowsMax) {
        Command command = portal.command;
        transaction.checkAllows(command);
        if (command instanceof Command.Query || command instanceof Command.SessionQuery) return rows(portal, rowsMax);
        if (command instanceof Command.Fetch fetch) return fetch(fetch, portal.formats);
        if (command instanceof Command.Declare declare) return declare(declare, portal.parameters);
        if (command instanceof Command.Copy copy) return copy(copy, portal);
        if (command instanceof Command.Empty) out.signal(Signal.EMPTY_QUERY);
        else out.commandComplete(change(command));
        return DONE;
    }

    private CompletionStage<?> rows(Portal portal, long rowsMax) {
        Result result = result(portal);
        return result.columns().thenCompose(described -> {
            List<SqlColumn> columns = described.getColumnsList();
            checkExpected(portal, columns);
            return result.send(rowsMax, row -> out.dataRow(row, columns, portal.formats))
                    .thenAccept(sent -> result.command()
                            .ifPresentOrElse(
                                    tag -> out.commandComplete(tag.equals("SELECT") ? tag + " " + sent : tag),
                                    () -> out.signal(Signal.PORTAL_SUSPENDED)));
        });
    }

    private static void checkExpected(Portal portal, List<SqlColumn> columns) {
        Prepared statement = portal.statement;
        if (statement != null
                && !portal.isDescribed
                && statement.described != null
                && !fits(statement.described, columns))
            throw new SqlFailure(SqlState.CACHED_PLAN_CHANGED, "cached plan must not change result type")
                    .withHint("The topic has a new field, or a field has a wider type. Prepare the statement again.");
        portal.formats.checkFits(columns.size());
    }

    /** A parameter's value can give a name to a column that was described without one. */
    private static boolean fits(List<SqlColumn> described, List<SqlColumn> actual) {
        return described.size() == actual.size()
                && IntStream.range(0, actual.size())
                        .allMatch(i -> described.get(i).getName().equals(UNNAMED)
                                ? described
                                        .get(i)
                                        .getType()
                                        .equals(actual.get(i).getType())
                                : described.get(i).equals(actual.get(i)));
    }

    private CompletionStage<?> declare(Command.Declare declare, List<SqlParameter> parameters) {
        if (!declare.isHeld()) transaction.requireOpen("DECLARE CURSOR");
        Portal cursor = new Portal(declare.query(), parameters, declare.isBinary() ? Formats.BINARY : Formats.TEXT);
        objects.add(declare.cursor(), cursor);
        return result(cursor).columns().thenRun(() -> {
            cursor.isHeld = declare.isHeld();
            out.commandComplete("DECLARE CURSOR");
        });
    }

    private CompletionStage<?> fetch(Command.Fetch fetch, Formats formats) {
        Result result = result(cursor(fetch));
        return result.columns()
                .thenCompose(described -> {
                    formats.checkFits(described.getColumnsCount());
                    // FETCH ALL from a live query returns the rows that are there.
                    return result.send(
                            described.getLive() ? Math.min(fetch.rows(), Long.MAX_VALUE - 1) : fetch.rows(), row -> {
                                if (!fetch.isMove()) out.dataRow(row, described.getColumnsList(), formats);
                            });
                })
                .thenAccept(sent -> out.commandComplete((fetch.isMove() ? "MOVE " : "FETCH ") + sent));
    }

    private CompletionStage<?> copy(Command.Copy copy, Portal portal) {
        Result result = result(portal);
        return result.columns()
                .thenCompose(described -> {
                    out.copyOut(described.getColumnsCount());
                    if (copy.format().hasHeader())
                        out.copyData(copy.format()
                                .line(described.getColumnsList().stream()
                                        .map(SqlColumn::getName)
                                        .toList()));
                    return result.send(
                            Long.MAX_VALUE, row -> out.copyData(copy.format().line(texts(row))));
                })
                .thenAccept(sent -> {
                    out.signal(Signal.COPY_DONE);
                    out.commandComplete("COPY " + sent);
                });
    }

    /** Runs a command that only changes the session. Returns its tag. */
    private String change(Command command) {
        if (command instanceof Command.Begin begin) {
            transaction.begin(begin.isolation());
            return begin.tag();
        } else if (command instanceof Command.Commit) return transaction.commit();
        else if (command instanceof Command.Rollback) {
            transaction.fail();
            return transaction.commit();
        } else if (command instanceof Command.Savepoint savepoint) {
            transaction.requireOpen(savepoint.tag());
            return savepoint.tag();
        } else if (command instanceof Command.RollbackToSavepoint) {
            transaction.rollBackToSavepoint();
            return "ROLLBACK";
        } else if (command instanceof Command.Set set) {
            if (set.isLocal()) settings.setLocal(set.name(), set.value());
            else settings.set(set.name(), set.value());
            return "SET";
        } else if (command instanceof Command.Reset reset) {
            if (reset.name().equals(Command.ALL)) settings.resetAll();
            else settings.reset(reset.name());
            return reset.tag();
        }
        return command instanceof Command.Accepted accepted ? accepted.tag() : release(command);
    }

    private String release(Command command) {
        if (command instanceof Command.Close close) {
            if (close.cursor().equals(Command.ALL)) objects.closePortals(portal -> true);
            else {
                objects.portal(close.cursor());
                objects.closePortal(close.cursor());
            }
            return "CLOSE CURSOR";
        }
        if (command instanceof Command.Deallocate deallocate
                && !deallocate.statement().equals(Command.ALL)) {
            objects.statement(deallocate.statement());
            objects.closeStatement(deallocate.statement());
            return "DEALLOCATE";
        }
        objects.closeStatements();
        if (command instanceof Command.Deallocate) return "DEALLOCATE ALL";
        objects.closePortals(portal -> true);
        settings.resetAll();
        return "DISCARD ALL";
    }

    private Portal cursor(Command.Fetch fetch) {
        Portal cursor = objects.portal(fetch.cursor());
        if (cursor.command instanceof Command.Query) return cursor;
        throw new SqlFailure(SqlState.INVALID_CURSOR_NAME, "portal \"" + fetch.cursor() + "\" is not that of a query");
    }

    private Result result(Portal portal) {
        Result result = portal.result;
        if (result == null) {
            if (portal.command instanceof Command.SessionQuery own)
                result = start.apply(Source.from(new SessionQueries(settings).run(own, portal.parameters)), 0);
            else {
                Command.Query query =
                        portal.command instanceof Command.Copy copy ? copy.query() : (Command.Query) portal.command;
                SqlRequest.Builder request = request(query, portal.parameters);
                if (settings.isRepeatableRead()) request.setSnapshot(objects.snapshot());
                result = start.apply(sql.execute(request.build()), query.preceding());
            }
        }
        portal.result = result;
        current = result;
        return result;
    }

    private SqlRequest.Builder request(Command.Query query, List<SqlParameter> parameters) {
        return SqlRequest.newBuilder()
                .setStatement(query.text())
                .addAllParameters(parameters)
                .setPostgresTypes(true)
                .setLenient(settings.isLenient())
                .setTimeZone(settings.timeZone())
                .setTimeoutMs(settings.timeoutMillis());
    }

    private static List<@Nullable String> texts(SqlRow row) {
        List<@Nullable String> texts = new ArrayList<>();
        for (SqlValue value : row.getValuesList()) texts.add(value.hasText() ? value.getText() : null);
        return texts;
    }
}

package akkord.protocol.door.postgres.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akkord.protocol.door.postgres.wire.Formats;
import akkord.protocol.door.postgres.wire.Request;
import akkord.protocol.door.postgres.wire.Responses;
import akkord.protocol.door.postgres.wire.Responses.Signal;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.services.client.Client;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The simple and the extended query protocol of a client that has logged in. */
public final class Session {

    private static final CompletionStage<?> DONE = completedFuture(null);

    private final DoorConnection connection;
    private final Responses out;
    private final SessionSettings settings;
    private final SessionObjects objects;
    private final TransactionBlock transaction;
    private final Executions executions;

    /** After an error in the extended protocol, messages are dropped until Sync. */
    private boolean skipsToSync;

    /** The rest of a simple query's statements. */
    private final Deque<Command> script = new ArrayDeque<>();

    private Runnable whenWritable = () -> {};

    public Session(
            DoorConnection connection,
            Responses out,
            Client client,
            ActorSystem<?> system,
            SessionSettings settings,
            MemoryAccount memory,
            long bytesMax) {
        this.connection = connection;
        this.out = out;
        this.settings = settings;
        objects = new SessionObjects(memory, bytesMax);
        transaction = new TransactionBlock(settings, objects);
        executions = new Executions(
                out,
                client.service(Sql.class),
                settings,
                objects,
                transaction,
                (responses, preceding) ->
                        new Result(connection, out, responses, system, preceding, objects::extendSnapshot));
    }

    /** Call it again only when the stage has completed. It fails, or this throws, only if the connection must end. */
    public CompletionStage<?> handle(Request request) {
        if (skipsToSync && request.type() != 'S' && request.type() != 'X') return DONE;
        switch (request.type()) {
            case 'Q' -> {
                return attempt(() -> simpleQuery(request)).thenRun(this::ready);
            }
            case 'P', 'B', 'D', 'E', 'C' -> {
                return attempt(() -> extended(request)).thenAccept(succeeded -> skipsToSync = !succeeded);
            }
            case 'S' -> {
                skipsToSync = false;
                ready();
            }
            case 'H' -> out.flush();
            case 'X' -> connection.close();
            default ->
                throw new SqlFailure(
                        SqlState.PROTOCOL_VIOLATION, "invalid frontend message type " + (int) request.type());
        }
        return DONE;
    }

    /** Tells the client that it may send its next query. */
    public void ready() {
        transaction.commitIfImplicit();
        settings.report(out::parameterStatus);
        out.readyForQuery(transaction.status());
    }

    /** The socket takes bytes again. */
    public void resume() {
        executions.resume();
        Runnable waiting = whenWritable;
        whenWritable = () -> {};
        waiting.run();
    }

    public void cancel() {
        executions.cancel();
        out.flush();
    }

    public void close() {
        script.clear();
        executions.cancel();
        objects.close();
    }

    /** Reports a failure to the client, and then completes with false. */
    private CompletionStage<Boolean> attempt(Supplier<CompletionStage<?>> step) {
        return completedFuture(step).thenCompose(Supplier::get).handle((done, failure) -> {
            if (failure == null) return true;
            if (!connection.isClosing()) out.error(Failures.of(failure));
            transaction.fail();
            return false;
        });
    }

    private CompletionStage<?> simpleQuery(Request request) {
        String text = request.string();
        script.clear();
        int preceding = 0;
        int counted = 0;
        for (Lexer.Statement statement : Lexer.statements(text)) {
            preceding += text.codePointCount(counted, statement.start());
            counted = statement.start();
            script.add(CommandParser.parse(statement.text(), preceding));
        }
        if (script.isEmpty()) script.add(new Command.Empty());
        CompletableFuture<Void> done = new CompletableFuture<>();
        runScript(done);
        return done;
    }

    /** Returns to the event loop after each statement, so that a long script neither deepens the stack nor holds the loop. */
    private void runScript(CompletableFuture<Void> done) {
        if (script.isEmpty()) done.complete(null);
        else if (!connection.channel().isWritable()) whenWritable = () -> runScript(done);
        else
            completedFuture(script.remove())
                    .thenCompose(this::runSimple)
                    .whenCompleteAsync(
                            (ran, failure) -> {
                                if (failure == null) runScript(done);
                                else {
                                    script.clear();
                                    done.completeExceptionally(failure);
                                }
                                if (!done.isDone()) out.flush();
                            },
                            connection.executor());
    }

    private CompletionStage<?> runSimple(Command command) {
        transaction.checkAllows(command);
        Portal portal = new Portal(command, List.of(), executions.simpleFormats(command));
        objects.add("", portal);
        return executions.columns(portal).thenCompose(described -> {
            if (described.getColumnsCount() > 0) out.rowDescription(described.getColumnsList(), portal.formats);
            return executions.execute(portal, Long.MAX_VALUE);
        });
    }

    private CompletionStage<?> extended(Request request) {
        switch (request.type()) {
            case 'P' -> {
                objects.add(request.string(), new Prepared(request));
                out.signal(Signal.PARSE_COMPLETE);
            }
            case 'B' -> bind(request);
            case 'D' -> {
                return isStatement(request)
                        ? describe(objects.statement(request.string()))
                        : describe(objects.portal(request.string()));
            }
            case 'E' -> {
                Portal portal = objects.portal(request.string());
                int rowsMax = request.int32();
                return executions.execute(portal, rowsMax > 0 ? rowsMax : Long.MAX_VALUE);
            }
            default -> {
                if (isStatement(request)) objects.closeStatement(request.string());
                else objects.closePortal(request.string());
                out.signal(Signal.CLOSE_COMPLETE);
            }
        }
        return DONE;
    }

    private void bind(Request request) {
        String name = request.string();
        Prepared statement = objects.statement(request.string());
        List<SqlParameter> parameters = statement.bind(request);
        Portal portal = new Portal(statement.command, parameters, Formats.read(request));
        portal.statement = statement;
        objects.add(name, portal);
        out.signal(Signal.BIND_COMPLETE);
    }

    private CompletionStage<?> describe(Prepared statement) {
        return executions.describe(statement).thenAccept(described -> {
            statement.infer(described.getParameterTypesList());
            statement.described = described.getColumnsList();
            out.parameterDescription(statement.oids);
            describeRows(described.getColumnsList(), Formats.TEXT);
        });
    }

    private CompletionStage<?> describe(Portal portal) {
        return executions.columns(portal).thenAccept(described -> {
            portal.isDescribed = true;
            if (portal.statement != null) portal.statement.described = described.getColumnsList();
            describeRows(described.getColumnsList(), portal.formats);
        });
    }

    private void describeRows(List<SqlColumn> columns, Formats formats) {
        if (columns.isEmpty()) out.signal(Signal.NO_DATA);
        else {
            formats.checkFits(columns.size());
            out.rowDescription(columns, formats);
        }
    }

    private static boolean isStatement(Request request) {
        char kind = request.letter();
        if (kind != 'S' && kind != 'P')
            throw new SqlFailure(SqlState.PROTOCOL_VIOLATION, "invalid message subtype " + (int) kind);
        return kind == 'S';
    }
}

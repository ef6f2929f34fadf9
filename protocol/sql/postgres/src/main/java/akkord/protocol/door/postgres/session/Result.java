package akkord.protocol.door.postgres.session;

import akka.actor.typed.ActorSystem;
import akka.stream.Attributes;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akkord.protocol.door.postgres.wire.Responses;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlSnapshot;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The responses of a running statement, taken as fast as the client asks for rows and reads them. One request at a time. */
final class Result {

    private final DoorConnection connection;
    private final Responses out;
    private final SinkQueueWithCancel<SqlResponse> responses;
    private final int preceding;
    private final Consumer<SqlSnapshot> snapshots;
    private @Nullable SqlColumns columns;
    private Iterator<SqlRow> rows = Collections.emptyIterator();
    private @Nullable String command;
    private @Nullable SqlFailure failure;
    private boolean isPulling;
    private @Nullable Transfer transfer;

    private static final class Transfer {
        final long rowsMax;
        final Consumer<SqlRow> client;
        final CompletableFuture<Long> done = new CompletableFuture<>();
        long sent;

        Transfer(long rowsMax, Consumer<SqlRow> client) {
            this.rowsMax = rowsMax;
            this.client = client;
        }
    }

    /**
     * @param preceding is added to the position of an error
     * @param snapshots gets the end offsets of the statement's topics, if the statement has asked for them
     */
    Result(
            DoorConnection connection,
            Responses out,
            Source<SqlResponse, ?> source,
            ActorSystem<?> system,
            int preceding,
            Consumer<SqlSnapshot> snapshots) {
        this.snapshots = snapshots;
        this.connection = connection;
        this.out = out;
        this.preceding = preceding;
        responses = source.runWith(Sink.<SqlResponse>queue().withAttributes(Attributes.inputBuffer(1, 1)), system);
    }

    CompletionStage<SqlColumns> columns() {
        return send(0, row -> {}).thenApply(none -> columns == null ? SqlColumns.getDefaultInstance() : columns);
    }

    /**
     * Completes with the number of rows when it has sent {@code rowsMax} or the last. A live query's rows do not end, so it then
     * also completes when it has sent some and would have to wait, unless {@code rowsMax} is {@link Long#MAX_VALUE}.
     */
    CompletionStage<Long> send(long rowsMax, Consumer<SqlRow> client) {
        Transfer begun = new Transfer(rowsMax, client);
        transfer = begun;
        advance();
        return begun.done;
    }

    /** The command tag without its count; empty until all rows are sent. */
    Optional<String> command() {
        return Optional.ofNullable(command);
    }

    /** Ends the statement. The present request and all later ones fail. */
    void stop(SqlFailure why) {
        if (failure == null) failure = why;
        rows = Collections.emptyIterator();
        responses.cancel();
        advance();
    }

    boolean isSending() {
        return transfer != null;
    }

    /** Continues the present request, if there is one. */
    void advance() {
        Transfer now = transfer;
        if (now == null) return;
        try {
            for (;
                    now.sent < now.rowsMax
                            && rows.hasNext()
                            && connection.channel().isWritable();
                    now.sent++) now.client.accept(rows.next());
        } catch (RuntimeException unfit) {
            stop(Failures.of(unfit));
            return;
        }
        if (failure == null && !isComplete(now)) {
            out.flush();
            if (!rows.hasNext()) pull();
            return;
        }
        transfer = null;
        if (failure != null) now.done.completeExceptionally(failure);
        else now.done.complete(now.sent);
    }

    private boolean isComplete(Transfer now) {
        if (command != null) return true;
        if (columns == null) return false;
        return now.sent == now.rowsMax
                || (columns.getLive() && now.sent > 0 && !rows.hasNext() && now.rowsMax != Long.MAX_VALUE);
    }

    private void pull() {
        if (isPulling) return;
        isPulling = true;
        responses.pull().whenCompleteAsync(this::received, connection.executor());
    }

    private void received(Optional<SqlResponse> next, @Nullable Throwable broken) {
        isPulling = false;
        if (failure != null) return;
        if (broken != null) failure = Failures.of(broken);
        else if (next.isEmpty())
            failure = new SqlFailure(SqlState.ADMIN_SHUTDOWN, "the statement has ended without a result");
        else take(next.get());
        advance();
        out.flush();
    }

    private void take(SqlResponse response) {
        switch (response.getKindCase()) {
            case COLUMNS -> takeColumns(response.getColumns());
            case ROWS -> rows = response.getRows().getRowsList().iterator();
            case NOTICE -> out.warning(response.getNotice().getMessage());
            case DONE -> command = response.getDone().getCommand();
            case ERROR -> {
                SqlError error = response.getError();
                failure = new SqlFailure(
                                SqlState.of(error.getSqlstate()),
                                error.getMessage(),
                                error.getHint(),
                                error.getPosition())
                        .after(preceding);
            }
            case PROGRESS, KIND_NOT_SET -> {}
        }
        if (command != null || failure != null) responses.cancel();
    }

    /** A live query announces new columns when a field's type widens. The protocol cannot tell the client. */
    private void takeColumns(SqlColumns announced) {
        try {
            if (announced.getSnapshot().getTopicsCount() > 0) snapshots.accept(announced.getSnapshot());
        } catch (SqlFailure full) {
            failure = full;
        }
        if (columns == null) columns = announced;
        else if (!columns.equals(announced))
            failure = new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED, "the columns of the live query have changed: subscribe again");
    }
}

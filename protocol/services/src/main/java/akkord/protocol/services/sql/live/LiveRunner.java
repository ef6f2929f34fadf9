package akkord.protocol.services.sql.live;

import static akkord.protocol.services.sql.live.LiveStore.await;

import akka.stream.Attributes;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.sql.JsonValues;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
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
    private static final JsonFactory JSON = new JsonFactory();
    private static final long FIRST_BACKOFF_MILLIS = 250;

    /** A quota that is raised or removed ends a pause within this time. */
    private static final long QUOTA_CHECK_MILLIS = 1000;

    /** Leaves room below the usual largest batch, although JSON repeats the column names in each record. */
    private static final int REQUEST_BYTES = 256 << 10;

    private final LiveContext context;
    private final LiveStore store;
    private final String name;
    private long backoffMillis = FIRST_BACKOFF_MILLIS;
    private String error = "";

    /** For definitions of 0.3.0, which do not record it. */
    private boolean hasSeenOwner;

    LiveRunner(LiveContext context, LiveStore store, String name) {
        this.context = context;
        this.store = store;
        this.name = name;
    }

    void run() throws InterruptedException {
        while (true) {
            try {
                attempt();
                return;
            } catch (RuntimeException failure) {
                String message = failure instanceof SqlFailure
                        ? failure.getMessage()
                        : CallFailure.of(failure).getMessage();
                if (!String.valueOf(message).equals(error))
                    LOG.info("the live query {} was interrupted: {}", name, message);
                error = String.valueOf(message);
            }
            pause(backoffMillis);
            backoffMillis = Math.min(
                    2 * backoffMillis,
                    context.settings().live().retryBackoffMax().toMillis());
        }
    }

    /** Returns if the query is not to run. */
    private void attempt() throws InterruptedException {
        LiveStore.Writer writer = store.writerOf(name);
        LiveDefinition definition = store.definitions().get(name);
        if (definition == null || definition.getPaused()) return;
        LiveStatus stored = store.statuses(true).get(name);
        LiveStatus.Builder status = LiveStatus.newBuilder()
                .setId(definition.getId())
                .setNode(context.nodeId())
                .setCheckpoint(
                        stored != null && stored.getId().equals(definition.getId())
                                ? stored.getCheckpoint()
                                : definition.getStart());
        commit(writer, status.setError(error));
        requireOwner(definition);
        awaitQuota(writer, definition, status);
        RunStatement.Builder statement = RunStatement.newBuilder()
                .setRequest(SqlRequest.newBuilder()
                        .setStatement(definition.getSelect())
                        .setTimeZone(definition.getTimeZone()))
                .setLive(definition.getOptions())
                .setCheckpoint(status.getCheckpoint());
        SinkQueueWithCancel<FromEngine> outputs = context.running()
                .apply(context.services().apply(owner(definition)), statement)
                .runWith(Sink.<FromEngine>queue().withAttributes(Attributes.inputBuffer(1, 1)), context.system());
        try {
            copy(outputs, writer, definition, status.setError(""));
        } finally {
            outputs.cancel();
        }
    }

    private void copy(
            SinkQueueWithCancel<FromEngine> outputs,
            LiveStore.Writer writer,
            LiveDefinition definition,
            LiveStatus.Builder status)
            throws InterruptedException {
        List<SqlColumn> columns = List.of();
        while (true) {
            FromEngine output = await(outputs.pull())
                    .orElseThrow(() -> new SqlFailure(SqlState.ADMIN_SHUTDOWN, "the node is stopping"));
            requireOwner(definition);
            SqlResponse response = output.getResponse();
            if (response.hasError())
                throw new SqlFailure(
                        SqlState.of(response.getError().getSqlstate()),
                        response.getError().getMessage());
            if (response.hasColumns()) columns = response.getColumns().getColumnsList();
            if (response.hasRows())
                write(writer, definition, columns, response.getRows().getRowsList());
            if (output.hasCheckpoint()) {
                commit(writer, status.setCheckpoint(output.getCheckpoint()));
                backoffMillis = FIRST_BACKOFF_MILLIS;
                error = "";
                awaitQuota(writer, definition, status);
            }
        }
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
    }

    private void write(LiveStore.Writer writer, LiveDefinition definition, List<SqlColumn> columns, List<SqlRow> rows)
            throws InterruptedException {
        context.rights().apply(owner(definition)).require(Operation.WRITE, Resource.topic(definition.getOutputTopic()));
        int key = keyIndex(definition.getKeyColumn(), columns);
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic(definition.getOutputTopic());
        long bytes = 0;
        long total = 0;
        for (SqlRow row : rows) {
            NewRecord.Builder record = NewRecord.newBuilder().setValue(json(columns, row));
            if (key >= 0 && row.getValues(key).hasText())
                record.setKey(row.getValues(key).getTextBytes());
            if (bytes > 0 && bytes + record.getValue().size() > REQUEST_BYTES) {
                writer.write(request);
                request.clearRecords();
                bytes = 0;
            }
            request.addRecords(record);
            total += record.getValue().size() + record.getKey().size();
            bytes += record.getValue().size() + record.getKey().size();
        }
        writer.write(request);
        context.quota().use(owner(definition), total);
    }

    /** -1 if the records have no key. */
    static int keyIndex(String keyColumn, List<SqlColumn> columns) {
        if (keyColumn.isEmpty()) return -1;
        for (int i = 0; i < columns.size(); i++) if (columns.get(i).getName().equalsIgnoreCase(keyColumn)) return i;
        throw new SqlFailure(SqlState.UNDEFINED_COLUMN, "the key \"" + keyColumn + "\" is not a column of the result");
    }

    private static ByteString json(List<SqlColumn> columns, SqlRow row) {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            for (int i = 0; i < columns.size(); i++) {
                json.writeFieldName(columns.get(i).getName());
                JsonValues.write(
                        json,
                        columns.get(i).getType(),
                        row.getValues(i).hasText() ? row.getValues(i).getText() : null);
            }
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteString();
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

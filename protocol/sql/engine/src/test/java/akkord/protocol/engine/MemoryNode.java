package akkord.protocol.engine;

import akkord.protocol.engine.duckdb.Database;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.CallResult;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.SchemaRequest;
import akkord.protocol.grpc.engine.SchemaText;
import akkord.protocol.grpc.engine.TableNames;
import akkord.protocol.grpc.engine.ToEngine;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Runs statements in a real engine, and answers its calls from topics in memory, each with one partition. */
final class MemoryNode {

    private static final EngineSetup SETUP = EngineSetup.newBuilder()
            .setFolder("target/engine")
            .setMemoryBytesMax(400 << 20)
            .setThreads(1)
            .setColumnsMax(100)
            .setRowBytesMax(1 << 20)
            .setDiscoveryRecordsMax(1000)
            .build();
    private static final Supplier<Database> DATABASE = Suppliers.memoize(() -> Database.open(SETUP));
    private static final int FETCH_RECORDS_MAX = 50;

    private final Map<String, List<FetchedRecord>> logs = new HashMap<>();
    private final Map<String, TopicState.Builder> states = new HashMap<>();
    private final Map<String, Long> starts = new HashMap<>();
    /** In every topic, a fetch cannot decode the batch at this offset. */
    long malformedOffset = -1;
    /** The Avro schema with the id 1; empty if the user may not read it. */
    String schema = "";

    /** Whether statements and live queries are lenient. */
    boolean isLenient;

    /** The notices of the last statement. */
    final List<String> notices = new ArrayList<>();
    /** The number of records that the last statement's queries have returned. */
    int recordsRead;

    /** Returns the topic's settings, and creates it if it is missing. */
    TopicState.Builder topic(String name) {
        return states.computeIfAbsent(name, added -> TopicState.newBuilder()
                .setName(name)
                .setColumns(TopicColumns.newBuilder().setTopicId(name)));
    }

    /** Returns the topic's records. Tests remove some to stand for compaction. */
    List<FetchedRecord> log(String topic) {
        topic(topic);
        return logs.computeIfAbsent(topic, added -> new ArrayList<>());
    }

    /** Moves the log's start, as retention does. */
    void deleteBelow(String topic, long offset) {
        starts.put(topic, offset);
        log(topic).removeIf(record -> record.getOffset() < offset);
    }

    /** Appends JSON with single quotes. {@code k=} before it gives a key, and alone a tombstone. Timestamps count seconds from 1. */
    void write(String topic, String... records) {
        for (String text : records) {
            NewRecord.Builder record = NewRecord.newBuilder().setTimestampMs(1000 * (end(topic) + 1));
            int value = text.indexOf('=') + 1;
            if (value > 0) record.setKey(ByteString.copyFromUtf8(text.substring(0, value - 1)));
            if (value < text.length())
                record.setValue(ByteString.copyFromUtf8(text.substring(value).replace('\'', '"')));
            append(topic, record.build());
        }
    }

    /** Returns the topic's records in the form that {@link #write} takes. */
    List<String> read(String topic) {
        return log(topic).stream()
                .map(record -> (record.hasKey() ? record.getKey().toStringUtf8() + "=" : "")
                        + record.getValue().toStringUtf8().replace('"', '\''))
                .toList();
    }

    void append(String topic, NewRecord record) {
        FetchedRecord.Builder stored = FetchedRecord.newBuilder()
                .setOffset(end(topic))
                .setTimestampMs(record.getTimestampMs())
                .addAllHeaders(record.getHeadersList());
        if (record.hasKey()) stored.setKey(record.getKey());
        if (record.hasValue()) stored.setValue(record.getValue());
        log(topic).add(stored.build());
    }

    /** Returns a line for each row, with a bar between the values. */
    List<String> rows(String sql) {
        List<String> rows = new ArrayList<>();
        run(RunStatement.newBuilder().setRequest(SqlRequest.newBuilder().setStatement(sql)), output -> {
            for (SqlRow row : output.getResponse().getRows().getRowsList())
                rows.add(row.getValuesList().stream()
                        .map(value -> value.hasText() ? value.getText() : "null")
                        .collect(Collectors.joining("|")));
            return true;
        });
        return rows;
    }

    /** Runs the statement on this thread. @param observer sees each message of the engine first, and returns false to cancel */
    void run(RunStatement.Builder statement, Predicate<FromEngine> observer) {
        notices.clear();
        statement.getRequestBuilder().setLenient(isLenient);
        if (statement.hasLive()) statement.getLiveBuilder().setLenient(isLenient);
        recordsRead = 0;
        Session session = new Session(observer);
        session.link.received(ToEngine.newBuilder().setDemand(Integer.MAX_VALUE).build());
        new StatementRun(
                        DATABASE,
                        SETUP,
                        session.link,
                        statement.setUser("akkord").build())
                .run();
    }

    private final class Session {
        final SessionLink link = new SessionLink(1, this::received);
        final Predicate<FromEngine> observer;
        boolean isCancelled;

        Session(Predicate<FromEngine> observer) {
            this.observer = observer;
        }

        void received(FromEngine output) {
            if (isCancelled) return;
            SqlResponse response = output.getResponse();
            if (response.hasError())
                throw new SqlFailure(
                        SqlState.of(response.getError().getSqlstate()),
                        response.getError().getMessage());
            if (response.hasNotice()) notices.add(response.getNotice().getMessage());
            isCancelled = !observer.test(output);
            ToEngine.Builder reply = ToEngine.newBuilder().setCancel(isCancelled);
            if (output.hasCall() && !isCancelled)
                reply.setResult(answer(output.getCall()).setId(output.getCall().getId()));
            link.received(reply.build());
        }
    }

    private CallResult.Builder answer(NodeCall call) {
        if (call.hasRemember()) topic(call.getRemember().getTopicId()).setColumns(call.getRemember());
        return switch (call.getKindCase()) {
            case LIST_TOPICS ->
                result(TableNames.newBuilder()
                        .addAllAll(states.keySet())
                        .addAllViews(states.keySet().stream()
                                .filter(name -> !topic(name).getView().isEmpty())
                                .toList()));
            case DESCRIBE_TOPIC -> describe(call.getDescribeTopic());
            case QUERY -> result(query(call.getQuery()));
            case FETCH -> result(fetch(call.getFetch()));
            case SCHEMA -> schema(call.getSchema());
            default -> CallResult.newBuilder().setEnd(true);
        };
    }

    private CallResult.Builder schema(SchemaRequest request) {
        if (request.getId() != 1) return result(SchemaText.newBuilder());
        if (schema.isEmpty())
            return CallResult.newBuilder()
                    .setFailure(Failure.newBuilder().setCode(Status.Code.PERMISSION_DENIED.value()));
        return result(SchemaText.newBuilder()
                .setId(1)
                .setType("AVRO")
                .setText(schema.replace('\'', '"'))
                .setLimits(com.typesafe.config.ConfigFactory.defaultReference()
                        .withOnlyPath(SchemaLimits.PATH)
                        .root()
                        .render()));
    }

    private CallResult.Builder describe(String name) {
        if (!states.containsKey(name))
            return CallResult.newBuilder().setFailure(Failure.newBuilder().setCode(Status.Code.NOT_FOUND.value()));
        return result(topic(name)
                .clone()
                .addPartitions(OffsetSpan.newBuilder()
                        .setFrom(starts.getOrDefault(name, 0L))
                        .setBelow(end(name))));
    }

    private QueryResponse.Builder query(QueryRequest request) {
        List<FetchedRecord> log = log(request.getTopics(0).getName());
        QueryResponse.Builder response = QueryResponse.newBuilder();
        (request.getNewestFirst() ? com.google.common.collect.Lists.reverse(log) : log)
                .stream()
                        .filter(record -> record.getOffset() >= request.getFromOffset()
                                && record.getOffset() < request.getBelowOffset())
                        .filter(record -> !request.hasKey() || request.getKey().equals(record.getKey()))
                        .filter(record -> request.getWantedKeysCount() == 0
                                || request.getWantedKeysList().contains(record.getKey()))
                        .limit(request.getMaxRecords())
                        .forEach(record ->
                                response.addRecords(FoundRecord.newBuilder().setRecord(record)));
        recordsRead += response.getRecordsCount();
        return response;
    }

    private FetchResponse.Builder fetch(FetchRequest request) {
        FetchResponse.Builder response = FetchResponse.newBuilder();
        for (PartitionFetch from : request.getPartitionsList()) {
            if (from.getStart().getOffset() > end(from.getTopic()))
                response.addPartitionsBuilder().getErrorBuilder().setCode(Status.Code.OUT_OF_RANGE.value());
            if (from.getStart().getOffset() == malformedOffset && request.getReportSkipped()) {
                response.addPartitionsBuilder()
                        .setTopic(from.getTopic())
                        .setSkippedOffset(malformedOffset)
                        .setNextOffset(malformedOffset + 1);
                continue;
            }
            List<FetchedRecord> records = log(from.getTopic()).stream()
                    .filter(record -> record.getOffset() >= from.getStart().getOffset())
                    .takeWhile(record -> record.getOffset() != malformedOffset)
                    .limit(FETCH_RECORDS_MAX)
                    .toList();
            if (!records.isEmpty())
                response.addPartitions(PartitionRecords.newBuilder()
                        .setTopic(from.getTopic())
                        .addAllRecords(records)
                        .setNextOffset(records.get(records.size() - 1).getOffset() + 1));
        }
        return response;
    }

    private long end(String topic) {
        List<FetchedRecord> log = log(topic);
        return log.isEmpty() ? 0 : log.get(log.size() - 1).getOffset() + 1;
    }

    private static CallResult.Builder result(Message.Builder message) {
        return CallResult.newBuilder().setMessage(message.build().toByteString());
    }
}

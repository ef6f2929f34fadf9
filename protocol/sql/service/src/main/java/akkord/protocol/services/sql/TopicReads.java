package akkord.protocol.services.sql;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.stream.Attributes;
import akka.stream.StreamDetachedException;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akkord.protocol.config.IcebergTopics;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.engine.CallResult;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.TableCall;
import akkord.protocol.grpc.engine.TableNames;
import akkord.protocol.grpc.engine.TableReply;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.sql.process.EngineCalls;
import akkord.protocol.services.topic.TopicTables;
import akkord.protocol.time.Stages;
import com.google.common.cache.Cache;
import com.google.protobuf.Message;
import io.grpc.Status;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reads topics for one statement, under the rights and quotas of its caller. An engine process has no other access to data. */
final class TopicReads implements EngineCalls {

    private final SqlContext context;
    private final CallerServices caller;
    private final Query search;
    private final ErrorsAccess errors;

    /** The topics for errors that the statement has been allowed to read with the node's rights. */
    private final Set<String> opened = ConcurrentHashMap.newKeySet();

    private final Rights rights;
    private final long recordBytesMax;
    private final Cache<String, TopicColumns> columns;
    private final Map<Integer, SinkQueueWithCancel<QueryResponse>> queries = new HashMap<>();

    /** The id that each topic had when the statement first described it. The statement's offsets hold only for that topic. */
    private final Map<String, TopicId> ids = new ConcurrentHashMap<>();

    /** @param columns by topic id; shared by all statements */
    TopicReads(
            SqlContext context,
            CallerServices caller,
            ErrorsAccess errors,
            Query search,
            Cache<String, TopicColumns> columns,
            long recordBytesMax) {
        this.recordBytesMax = recordBytesMax;
        this.context = context;
        this.caller = caller;
        this.search = search;
        this.errors = errors;
        this.rights = context.rights(caller.caller());
        this.columns = columns;
    }

    @Override
    public synchronized void answer(NodeCall call, Consumer<CallResult> reply) {
        if (call.hasRemember()) columns.put(call.getRemember().getTopicId(), call.getRemember());
        else if (call.hasClose())
            Optional.ofNullable(queries.remove(call.getId())).ifPresent(SinkQueueWithCancel::cancel);
        else
            completedFuture(call).thenCompose(this::result).whenComplete((message, failure) -> {
                // The statement has closed the query.
                if (failure != null && Stages.cause(failure) instanceof StreamDetachedException) return;
                CallResult.Builder result = CallResult.newBuilder().setId(call.getId());
                if (failure != null) result.setFailure(failure(CallFailure.of(failure)));
                else if (message.isEmpty()) result.setEnd(true);
                else result.setMessage(message.get().toByteString());
                reply.accept(result.build());
            });
    }

    @Override
    public synchronized void close() {
        queries.values().forEach(SinkQueueWithCancel::cancel);
        queries.clear();
    }

    private CompletionStage<? extends Optional<? extends Message>> result(NodeCall call) {
        return switch (call.getKindCase()) {
            case LIST_TOPICS -> completedFuture(Optional.of(readableTopics()));
            case DESCRIBE_TOPIC -> describe(call.getDescribeTopic()).thenApply(Optional::of);
            case FETCH -> fetch(call.getFetch()).thenApply(Optional::of);
            case SCHEMA ->
                new SchemaReads(context, rights).find(call.getSchema()).thenApply(Optional::of);
            case TABLE -> readTable(call.getTable()).thenApply(Optional::of);
            case QUERY -> query(call);
            case NEXT -> Objects.requireNonNull(queries.get(call.getId())).pull();
            default -> throw new IllegalArgumentException("no result for " + call.getKindCase());
        };
    }

    private CompletionStage<TableReply> readTable(TableCall call) {
        rights.require(Operation.READ, Resource.topic(call.getTopic()));
        TopicImage topic = context.leaders().topic(call.getTopic());
        checkNotRecreated(topic.name());
        return TopicTables.OfNode.get(context.system(), topic).thenCompose(tables -> tables.read(topic, call));
    }

    private CompletionStage<FetchResponse> fetch(FetchRequest request) {
        boolean isOpened =
                request.getPartitionsList().stream().allMatch(partition -> opened.contains(partition.getTopic()));
        return (isOpened ? asNode() : caller)
                .service(Fetch.class)
                .fetch(request)
                .thenApply(response -> {
                    response.getPartitionsList().forEach(partition -> checkNotRecreated(partition.getTopic()));
                    return response.toBuilder()
                            .clearPartitions()
                            .addAllPartitions(response.getPartitionsList().stream()
                                    .map(this::upToOversized)
                                    .toList())
                            .build();
                });
    }

    /** Ends the records at one that would fill the engine's heap, and reports that one as skipped. */
    private PartitionRecords upToOversized(PartitionRecords part) {
        for (int i = 0; i < part.getRecordsCount(); i++) {
            FetchedRecord record = part.getRecords(i);
            if (record.getSerializedSize() > recordBytesMax)
                return part.toBuilder()
                        .clearRecords()
                        .addAllRecords(part.getRecordsList().subList(0, i))
                        .setSkippedOffset(record.getOffset())
                        .setNextOffset(record.getOffset() + 1)
                        .build();
        }
        return part;
    }

    /** Fetches and queries name a topic, so check after their start which topic has that name. */
    private void checkNotRecreated(String name) {
        if (!context.leaders().topic(name).id().equals(ids.get(name)))
            throw Status.OUT_OF_RANGE
                    .withDescription("the topic \"" + name + "\" was deleted and created anew")
                    .asRuntimeException();
    }

    private CompletionStage<Optional<QueryResponse>> query(NodeCall call) {
        return open(call, context.system())
                .pull()
                .thenApplyAsync(
                        first -> {
                            call.getQuery().getTopicsList().forEach(topic -> checkNotRecreated(topic.getName()));
                            return first;
                        },
                        Runnable::run);
    }

    private SinkQueueWithCancel<QueryResponse> open(NodeCall call, ActorSystem<?> system) {
        boolean isOpened = call.getQuery().getTopicsCount() == 1
                && opened.contains(call.getQuery().getTopics(0).getName());
        SinkQueueWithCancel<QueryResponse> query = (isOpened ? asNode().service(Query.class) : search)
                .query(call.getQuery())
                .map(response -> call.getOnlyCounts() ? emptied(response) : response)
                .runWith(Sink.<QueryResponse>queue().withAttributes(Attributes.inputBuffer(1, 1)), system);
        queries.put(call.getId(), query);
        return query;
    }

    /** Empties all records but the tombstones, for which the engine gives a notice. */
    private static QueryResponse emptied(QueryResponse response) {
        return response.toBuilder()
                .clearRecords()
                .addAllRecords(response.getRecordsList().stream()
                        .map(found -> found.getRecord().hasValue() ? FoundRecord.getDefaultInstance() : found)
                        .toList())
                .build();
    }

    private TableNames readableTopics() {
        TableNames.Builder names = TableNames.newBuilder();
        for (TopicImage topic : context.metadata().image().topics().values()) {
            if (InternalTopics.includes(topic) || !rights.allows(Operation.READ, Resource.topic(topic.name())))
                continue;
            names.addAll(topic.name());
            if (ViewStatement.isView(topic)) names.addViews(topic.name());
        }
        return names.build();
    }

    private CallerServices asNode() {
        return context.services().apply(Login.permanent(Caller.node(InetAddress.getLoopbackAddress()), "akkord-sql"));
    }

    /** Checks the right first, so that the error does not reveal whether the topic exists. The name of a topic for errors has a random part. */
    private CompletionStage<TopicState> describe(String name) {
        if (errors.applies(name))
            return describe(name, asNode())
                    .thenCompose(state -> errors.check(name).thenApply(allowed -> {
                        opened.add(name);
                        return state;
                    }));
        rights.require(Operation.READ, Resource.topic(name));
        return describe(name, caller);
    }

    private CompletionStage<TopicState> describe(String name, CallerServices reader) {
        TopicImage topic = context.leaders().topic(name);
        ids.putIfAbsent(name, topic.id());
        String id = topic.id().toString();
        // Read before the bounds, so that the columns cover no offset beyond them.
        TopicColumns known = Objects.requireNonNullElse(
                columns.getIfPresent(id),
                TopicColumns.newBuilder().setTopicId(id).build());
        List<TopicPartition> partitions = IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        return new TopicCalls(reader).exactBounds(partitions).thenApply(bounds -> {
            TopicState.Builder state = TopicState.newBuilder().setName(name).setColumns(known);
            TopicSettings settings = context.configs().of(topic);
            if (settings.cleanupPolicy().compacts())
                state.setCompactionLagMs(settings.compaction().minLagMillis())
                        .setDeleteRetentionMs(settings.compaction().deleteRetentionMillis());
            if (settings.cleanupPolicy().deletes() && settings.retentionMillis() >= 0)
                state.setRetentionMs(settings.retentionMillis());
            SchemaValidation validation = SchemaValidation.of(topic.config());
            state.setDeclaredColumns(topic.config().getOrDefault(SqlTableSettings.COLUMNS, ""))
                    .setKeyColumn(topic.config().getOrDefault(SqlTableSettings.KEY, ""))
                    .setView(topic.config().getOrDefault(SqlTableSettings.VIEW, ""))
                    .setHasTable(IcebergTopics.hasTable(topic.config()))
                    .setRequiresJsonSchema(
                            validation != null && validation.values().level() == SchemaValidation.Level.JSON);
            for (TopicPartition partition : partitions) {
                TopicCalls.Bounds span = Objects.requireNonNull(bounds.get(partition));
                state.addPartitions(OffsetSpan.newBuilder()
                        .setFrom(span.start())
                        .setBelow(span.end())
                        .setHasOpenTransaction(span.end() < span.highWatermark()));
            }
            return state.build();
        });
    }

    private static Failure failure(CallFailure failure) {
        return Failure.newBuilder()
                .setCode(failure.code().value())
                .setReason(failure.reason())
                .setMessage(failure.getMessage())
                .build();
    }
}

package akkord.protocol.services.sql.live;

import static akkord.protocol.services.sql.live.LiveStore.await;

import akka.stream.javadsl.Sink;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlError;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.sql.NearestName;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Creates, pauses, resumes and drops named live queries for one caller. Its methods block. */
record LiveChanges(LiveContext context, LiveStore store, CallerServices caller) {

    /** A change fails if another node changes a definition at the same time. */
    private static final int ATTEMPTS = 5;

    @FunctionalInterface
    private interface Change {
        /** Returns the new definition, or null to have none. */
        @Nullable
        LiveDefinition apply(Map<String, LiveDefinition> all) throws InterruptedException;
    }

    @FunctionalInterface
    private interface Transaction {
        void run() throws InterruptedException;
    }

    void create(LiveStatement.Create statement, SqlRequest request) throws InterruptedException {
        Feature.LIVE_QUERIES
                .refusalAt(context.metadata().image().featureLevel())
                .ifPresent(refusal -> {
                    throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, refusal.message());
                });
        Caller owner = caller.caller();
        context.rights().apply(owner).require(Operation.WRITE, Resource.topic(statement.topic()));
        InternalTopics.checkChange(context.metadata().image(), statement.topic(), null);
        LiveDefinition created = LiveDefinition.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setSelect(statement.query().select().strip())
                .setTimeZone(request.getTimeZone())
                .setOptions(statement.query().options())
                .setOutputTopic(statement.topic())
                .setKeyColumn(statement.keyColumn())
                .setOwner(owner.principal())
                .setOwnerHasPassword(context.hasPassword(owner))
                .setOwnerAddress(ByteString.copyFrom(owner.address().getAddress()))
                .setStart(check(statement, request))
                .build();
        store.create();
        change(statement.name(), all -> {
            LiveDefinition existing = all.get(statement.name());
            if (existing != null && (statement.mayExist() || existing.equals(created))) return existing;
            if (existing != null)
                throw new SqlFailure(
                        SqlState.DUPLICATE_OBJECT, "the live query \"" + statement.name() + "\" already exists");
            if (all.size() >= context.settings().live().namedMax())
                throw new SqlFailure(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the cluster already has " + all.size() + " live queries (akkord.sql.live.named-max)");
            createOutput(statement.topic());
            return created;
        });
    }

    /** When it has returned from a pause, the query writes nothing more. */
    void setPaused(String name, boolean isPaused) throws InterruptedException {
        find(name, store.definitions());
        change(name, all -> find(name, all).toBuilder().setPaused(isPaused).build());
        if (isPaused) store.writerOf(name);
    }

    void drop(LiveStatement.Drop statement) throws InterruptedException {
        String name = statement.name();
        Map<String, LiveDefinition> before = store.definitions();
        if (statement.mayBeMissing() && !before.containsKey(name)) return;
        String id = find(name, before).getId();
        change(name, all -> all.containsKey(name) && !all.get(name).getId().equals(id) ? all.get(name) : null);
        // The fenced runner fences this writer in turn, before it sees that its query is gone.
        retryIfFenced(() -> {
            LiveStore.Writer fence = store.writerOf(name);
            // A query that was created under the name meanwhile keeps its status.
            if (store.definitions().containsKey(name)) return;
            fence.put(LiveStore.STATUSES, name, null);
            fence.commit();
        });
    }

    /** Allowed to its owner, and to users that may alter the cluster. */
    boolean mayManage(LiveDefinition definition) {
        return definition.getOwner().equals(caller.caller().principal())
                || context.rights().apply(caller.caller()).allows(Operation.ALTER, Resource.CLUSTER);
    }

    LiveDefinition find(String name, Map<String, LiveDefinition> all) {
        LiveDefinition definition = all.get(name);
        if (definition == null)
            throw new SqlFailure(SqlState.UNDEFINED_OBJECT, "the live query \"" + name + "\" does not exist")
                    .withHint(NearestName.to(
                                    name,
                                    com.google.common.collect.Maps.filterValues(all, this::mayManage)
                                            .keySet())
                            .map(nearest -> "Perhaps you meant \"" + nearest + "\".")
                            .orElse(""));
        if (!mayManage(definition))
            throw new SqlFailure(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "not authorized: the live query of another user needs ALTER on the cluster");
        return definition;
    }

    /** Has the engine bind the query, and returns where it begins. */
    private LiveCheckpoint check(LiveStatement.Create statement, SqlRequest request) throws InterruptedException {
        RunStatement.Builder run = RunStatement.newBuilder()
                .setRequest(SqlRequest.newBuilder()
                        .setStatement(statement.query().select())
                        .setTimeZone(request.getTimeZone())
                        .setDescribeOnly(true))
                .setLive(statement.query().options())
                .setChecksReplay(true);
        LiveCheckpoint start = LiveCheckpoint.getDefaultInstance();
        for (FromEngine output : await(context.checking()
                .apply(caller, run)
                .filter(each -> !each.getResponse().hasProgress())
                .runWith(Sink.seq(), context.system()))) {
            SqlError error = output.getResponse().getError();
            if (output.getResponse().hasError())
                throw new SqlFailure(
                        SqlState.of(error.getSqlstate()), error.getMessage(), error.getHint(), error.getPosition());
            if (output.getResponse().hasColumns())
                checkColumns(statement, output.getResponse().getColumns().getColumnsList());
            if (output.hasCheckpoint()) start = output.getCheckpoint();
        }
        if (start.getTopic().equals(statement.topic()))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE, "a live query cannot write into the topic that it follows");
        return start;
    }

    private static void checkColumns(LiveStatement.Create statement, List<SqlColumn> columns) {
        LiveRunner.keyIndex(statement.keyColumn(), columns);
        Set<String> names = new HashSet<>();
        for (SqlColumn column : columns)
            if (!names.add(column.getName()))
                throw new SqlFailure(
                                SqlState.AMBIGUOUS_COLUMN, "the result has two columns \"" + column.getName() + "\"")
                        .withHint("They become the fields of a JSON object. Name them with AS.");
    }

    private void createOutput(String topic) throws InterruptedException {
        if (context.metadata().image().topic(topic).isPresent()) return;
        try {
            await(caller.service(Topics.class)
                    .create(CreateTopicRequest.newBuilder()
                            .setName(topic)
                            .setGrowReplicas(true)
                            .build()));
        } catch (CallFailure refused) {
            if (refused.code() != Status.Code.ALREADY_EXISTS) throw refused;
        }
    }

    private void change(String name, Change change) throws InterruptedException {
        retryIfFenced(() -> {
            LiveStore.Writer writer = store.writerOfDefinitions();
            writer.put(LiveStore.DEFINITIONS, name, change.apply(store.definitions()));
            writer.commit();
        });
    }

    private static void retryIfFenced(Transaction transaction) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                transaction.run();
                return;
            } catch (CallFailure failure) {
                if (attempt == ATTEMPTS
                        || !(failure.isRetriable() || failure.code() == Status.Code.FAILED_PRECONDITION)) throw failure;
            }
        }
    }
}

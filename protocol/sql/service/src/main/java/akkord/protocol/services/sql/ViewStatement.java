package akkord.protocol.services.sql;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Tokens;
import com.google.common.base.Utf8;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * CREATE VIEW or DROP VIEW. A view is an empty topic whose settings hold the query, so it shares the names, rights and backups of topics.
 *
 * @param select empty for DROP
 * @param preceding the number of characters before the query, for the positions of errors
 * @param isOptional whether the statement has IF EXISTS or IF NOT EXISTS
 */
record ViewStatement(String name, String select, int preceding, boolean replaces, boolean isOptional) {

    /** Kafka's protocol carries a setting's value in at most 32,767 bytes. */
    private static final int SELECT_BYTES_MAX = 32_000;

    /** Returns empty for any other statement. */
    static Optional<ViewStatement> parse(String statement) {
        Tokens in = new Tokens(statement);
        boolean drops = in.accept("drop", "view");
        boolean replaces = !drops && in.accept("create", "or", "replace", "view");
        if (!drops && !replaces && !in.accept("create", "view")) return Optional.empty();
        boolean isOptional = drops ? in.accept("if", "exists") : in.accept("if", "not", "exists");
        String name = TableStatement.topicName(in);
        if (drops) {
            in.expectEnd();
            return Optional.of(new ViewStatement(name, "", 0, false, isOptional));
        }
        String columns = in.peek(0).is("(") ? in.take(in.closing(0) + 1).text() : "";
        in.expect("as");
        if (in.atEnd()) throw in.syntaxError(in.peek(0));
        String opening = columns.isEmpty() ? "" : "SELECT * FROM (";
        int preceding = in.position(in.peek(0)) - 1 - opening.length();
        String select = opening + in.rest().text() + (columns.isEmpty() ? "" : ") AS renamed" + columns);
        if (Utf8.encodedLength(select) > SELECT_BYTES_MAX)
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "a view's query has at most " + SELECT_BYTES_MAX + " bytes");
        return Optional.of(new ViewStatement(name, select, preceding, replaces, isOptional));
    }

    static boolean isView(TopicImage topic) {
        return !topic.config().getOrDefault(SqlTableSettings.VIEW, "").isBlank();
    }

    String command() {
        return select.isEmpty() ? "DROP VIEW" : "CREATE VIEW";
    }

    /**
     * Creates, alters or deletes the view's topic with the caller's rights.
     *
     * @param engine runs a statement, and gives its last response
     */
    CompletionStage<?> execute(
            SqlContext context,
            CallerServices caller,
            Function<RunStatement.Builder, CompletionStage<FromEngine>> engine) {
        context.rights(caller.caller()).require(Operation.DESCRIBE, Resource.topic(name));
        Optional<TopicImage> existing = context.metadata().image().topic(name);
        if (existing.isPresent() && !isView(existing.get()))
            throw new SqlFailure(SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is a topic, not a view");
        if (isOptional && existing.isEmpty() == select.isEmpty()) return completedFuture(name);
        if (select.isEmpty())
            return drop(
                    caller,
                    existing.orElseThrow(() ->
                            new SqlFailure(SqlState.UNDEFINED_TABLE, "the view \"" + name + "\" does not exist")));
        if (existing.isPresent() && !replaces)
            throw new SqlFailure(SqlState.DUPLICATE_OBJECT, "the view \"" + name + "\" already exists")
                    .withHint("Use CREATE OR REPLACE VIEW.");
        return engine.apply(RunStatement.newBuilder()
                        .setDefinesView(name)
                        .setRequest(SqlRequest.newBuilder().setStatement(select).setDescribeOnly(true)))
                .thenCompose(last -> {
                    if (last.getResponse().hasError())
                        throw SqlErrors.of(last.getResponse().getError()).after(preceding);
                    return store(caller.service(Topics.class), existing.isPresent());
                });
    }

    private CompletionStage<?> store(Topics topics, boolean exists) {
        return exists
                ? topics.alterConfig(AlterTopicConfigRequest.newBuilder()
                        .setName(name)
                        .putSet(SqlTableSettings.VIEW, select)
                        .build())
                : topics.create(CreateTopicRequest.newBuilder()
                        .setName(name)
                        .setPartitions(1)
                        .setGrowReplicas(true)
                        .putConfig(SqlTableSettings.VIEW, select)
                        .build());
    }

    /** Keeps a topic to which somebody has written. */
    private CompletionStage<?> drop(CallerServices caller, TopicImage topic) {
        Topics topics = caller.service(Topics.class);
        List<TopicPartition> partitions = IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
        return new TopicCalls(caller).exactBounds(partitions).thenCompose(bounds -> {
            CompletionStage<?> dropped = bounds.values().stream().allMatch(log -> log.highWatermark() == 0)
                    ? topics.delete(
                            DeleteTopicRequest.newBuilder().setName(name).build())
                    : topics.alterConfig(AlterTopicConfigRequest.newBuilder()
                            .setName(name)
                            .addRemove(SqlTableSettings.VIEW)
                            .build());
            return dropped;
        });
    }
}

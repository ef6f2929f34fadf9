package akkord.protocol.services.sql;

import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.sql.DeclaredColumn;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Tokens;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * CREATE TABLE or DROP TABLE, which write or remove a topic's declaration and never change its records.
 *
 * @param columns empty for DROP
 * @param isOptional it has IF EXISTS or IF NOT EXISTS
 */
record TableStatement(String topic, String columns, boolean replaces, boolean isOptional) {
    /** Empty for any other statement. */
    static Optional<TableStatement> parse(String statement) {
        Tokens in = new Tokens(statement);
        boolean drops = in.accept("drop", "table");
        boolean replaces = !drops && in.accept("create", "or", "replace", "table");
        if (!drops && !replaces && !in.accept("create", "table")) return Optional.empty();
        boolean isOptional = drops ? in.accept("if", "exists") : in.accept("if", "not", "exists");
        String topic = topicName(in);
        String columns = "";
        if (!drops) {
            int inside = in.closing(0) - 1;
            in.expect("(");
            columns = in.take(inside).text();
            if (DeclaredColumn.parse(columns).isEmpty()) throw in.syntaxError(in.peek(0));
            in.expect(")");
        }
        in.expectEnd();
        return Optional.of(new TableStatement(topic, columns, replaces, isOptional));
    }

    /** Consumes a topic's name, which may have dots. */
    static String topicName(Tokens in) {
        in.accept("public", ".");
        StringBuilder topic = new StringBuilder(in.name());
        while (in.accept(".")) topic.append('.').append(in.name());
        return topic.toString();
    }

    String command() {
        return columns.isEmpty() ? "DROP TABLE" : "CREATE TABLE";
    }

    /** Creates a missing topic. The caller needs the rights for that, or for altering the topic's settings. */
    CompletionStage<?> execute(SqlContext context, CallerServices caller) {
        context.rights(caller.caller()).require(Operation.DESCRIBE, Resource.topic(topic));
        Optional<TopicImage> existing = context.metadata().image().topic(topic);
        if (existing.filter(ViewStatement::isView).isPresent())
            throw new SqlFailure(SqlState.WRONG_OBJECT_TYPE, "\"" + topic + "\" is a view, not a table");
        boolean isDeclared = existing.filter(image -> SqlTableSettings.isNamedIn(image.config()))
                .isPresent();
        boolean drops = columns.isEmpty();
        if (drops != isDeclared && !replaces) {
            if (isOptional) return CompletableFuture.completedFuture(topic);
            throw drops
                    ? new SqlFailure(SqlState.UNDEFINED_TABLE, "the topic \"" + topic + "\" has no declared columns")
                            .withHint("DROP TABLE removes a declaration. `akkord topic delete` deletes a topic.")
                    : new SqlFailure(
                                    SqlState.DUPLICATE_OBJECT,
                                    "the topic \"" + topic + "\" already has declared columns")
                            .withHint("Use CREATE OR REPLACE TABLE.");
        }
        Topics topics = caller.service(Topics.class);
        if (existing.isEmpty())
            return topics.create(CreateTopicRequest.newBuilder()
                    .setName(topic)
                    .putConfig(SqlTableSettings.COLUMNS, columns)
                    .build());
        AlterTopicConfigRequest.Builder change =
                AlterTopicConfigRequest.newBuilder().setName(topic);
        if (drops) change.addRemove(SqlTableSettings.COLUMNS).addRemove(SqlTableSettings.KEY);
        else change.putSet(SqlTableSettings.COLUMNS, columns);
        return topics.alterConfig(change.build());
    }
}

package akkord.protocol.services.sql.live;

import static akkord.protocol.services.sql.live.LiveStore.await;

import akka.stream.javadsl.Sink;
import akkord.protocol.config.SqlTableSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.engine.TargetTopic;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.security.UserGroups;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.StoredGroups;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.sql.process.SqlErrors;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.NearestName;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, alters, pauses, resumes, retries and drops named live queries for one caller. Its methods block. */
record LiveChanges(LiveContext context, LiveStore store, CallerServices caller, Consumer<SqlNotice> notices) {

    @FunctionalInterface
    private interface Change {
        /** Returns the new definition, or null to have none. */
        @Nullable
        LiveDefinition apply(Map<String, LiveDefinition> all) throws InterruptedException;
    }

    void create(LiveStatement.Create statement, SqlRequest request) throws InterruptedException {
        Caller owner = caller.caller();
        LiveDefinition.Builder definition = OldDialect.clear(LiveDefinition.newBuilder())
                .setTimeZone(request.getTimeZone())
                .setOptions(LiveStatement.usual(context.settings().live().lateness(), true))
                .setOutputTopic(statement.topic())
                .setOwner(owner.principal())
                .setOwnerGroups(StoredGroups.of(owner.groups()))
                .setOwnerGroupsMs(System.currentTimeMillis())
                .setOwnerHasPassword(context.hasPassword(owner))
                .setOwnerAddress(ByteString.copyFrom(owner.address().getAddress()));
        LiveCheckpoint start = check(statement.name(), definition, statement.options(), statement.select());
        LiveDefinition created = beginning(statement.name(), definition, start);
        store.create();
        Change adding = all -> {
            LiveDefinition existing = all.get(statement.name());
            if (existing != null && (statement.mayExist() || existing.equals(created))) return existing;
            if (existing != null)
                throw new SqlFailure(
                        SqlState.DUPLICATE_OBJECT, "the live query \"" + statement.name() + "\" already exists");
            if (all.size() >= context.settings().live().namedMax())
                throw new SqlFailure(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "the cluster already has " + all.size() + " live queries (akkord.sql.live.named-max)");
            return created;
        };
        if (created.equals(adding.apply(store.definitions()))) changeWithTopics(statement.name(), created, adding);
    }

    /**
     * Creates the definition's missing topics, and then makes the change. The topics come first, so that the transaction is short. Those that no
     * query uses afterwards are deleted again.
     */
    private void changeWithTopics(String name, LiveDefinition definition, Change change) throws InterruptedException {
        LiveTopics topics = new LiveTopics(context);
        List<String> created = new ArrayList<>();
        try {
            topics.create(caller, definition, created::add);
            change(name, change);
        } finally {
            if (!created.isEmpty())
                store.definitions().values().stream().flatMap(LiveTopics::named).forEach(created::remove);
            for (String unused : created) topics.delete(unused);
        }
    }

    /** Without the option {@code start} the query goes on where it is. When this has returned, the old text writes nothing more. */
    void alter(LiveStatement.Alter statement) throws InterruptedException {
        String name = statement.name();
        LiveDefinition before = find(name, store.definitions());
        // The new text runs with the rights of its author.
        LiveDefinition.Builder definition = OldDialect.clear(before.toBuilder())
                .setOwner(caller.caller().principal())
                .setOwnerGroups(StoredGroups.of(caller.caller().groups()))
                .setOwnerGroupsMs(System.currentTimeMillis())
                .setOwnerHasPassword(context.hasPassword(caller.caller()))
                .setOwnerAddress(ByteString.copyFrom(caller.caller().address().getAddress()));
        boolean keepsText = statement.select().isBlank();
        LiveCheckpoint start =
                check(name, definition, statement.options(), keepsText ? before.getSelect() : statement.select());
        boolean goesOn = !statement.options().containsKey("start");
        if (goesOn) {
            LiveCheckpoint at = checkpoint(name, before);
            // A checkpoint of 0.3.0 has no shape. It fits the same text, and any text if neither has windows or totals.
            boolean isStateless = at.getClosedMicros() == 0
                    && !start.getHasWindows()
                    && start.getTableKey().isEmpty()
                    && start.getMoreSourcesCount() == 0;
            boolean fits = at.getShape().isEmpty()
                    ? keepsText || isStateless
                    : at.getShape().equals(start.getShape());
            if (!at.getTopicId().equals(start.getTopicId()) || !fits)
                throw new SqlFailure(
                                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "the query cannot go on from its position, since its topics, windows or totals have changed")
                        .withHint("Say where it begins: WITH (start = 'earliest'), 'now', or a time.");
            if (!before.getStateTopic().isEmpty()
                    && context.metadata().image().topic(before.getStateTopic()).isEmpty())
                throw new SqlFailure(
                                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "the query cannot go on from its position, since the topic \"" + before.getStateTopic()
                                        + "\" with its totals was deleted")
                        .withHint("Compute them again: WITH (start = 'earliest').");
            definition
                    .setVersion(before.getVersion() + 1)
                    .setStart(before.getStart().toBuilder()
                            .setTableKey(start.getTableKey())
                            .clearViews()
                            .putAllViews(start.getViewsMap())
                            .clearColumns()
                            .addAllColumns(start.getColumnsList()));
        }
        LiveDefinition after = goesOn ? definition.build() : beginning(name, definition, start);
        changeWithTopics(name, after, all -> {
            if (!find(name, all).equals(before) && !find(name, all).equals(after))
                throw new SqlFailure(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the live query was changed meanwhile: try again");
            return after;
        });
        store.fence(name, writer -> {});
        if (!goesOn) new LiveTopics(context).deleteOwn(name, before);
    }

    private LiveCheckpoint checkpoint(String name, LiveDefinition definition) throws InterruptedException {
        LiveStatus status = store.statuses(true).get(name);
        return status != null && status.getId().equals(definition.getId())
                ? status.getCheckpoint()
                : definition.getStart();
    }

    /** With a new id, so that no earlier checkpoint or totals count. */
    private LiveDefinition beginning(String name, LiveDefinition.Builder definition, LiveCheckpoint start) {
        String id = UUID.randomUUID().toString();
        definition
                .setId(id)
                .clearRetry()
                .setStart(start)
                .setStateTopic(start.getHasTotals() ? name + "-totals-" + id.substring(0, id.indexOf('-')) : "");
        Rights rights = context.rights().apply(caller.caller());
        if (!start.getTableKey().isEmpty()) rights.require(Operation.READ, Resource.topic(definition.getOutputTopic()));
        if (start.getHasTotals())
            for (Operation operation : List.of(Operation.READ, Operation.WRITE))
                rights.require(operation, Resource.topic(definition.getStateTopic()));
        return definition.build();
    }

    /** When it has returned from a pause, the query writes nothing more. */
    void setPaused(String name, boolean isPaused) throws InterruptedException {
        LiveDefinition before = find(name, store.definitions());
        if (!isPaused && OldDialect.isUsedBy(before)) checkInTodaysDialect(name, before);
        change(name, all -> {
            LiveDefinition.Builder changed = find(name, all).toBuilder().setPaused(isPaused);
            if (!isPaused) OldDialect.clear(changed);
            Caller by = caller.caller();
            // Resuming renews the stored groups of the owner.
            if (!isPaused
                    && changed.getOwner().equals(by.principal())
                    && !by.groups().equals(UserGroups.NONE))
                changed.setOwnerGroups(StoredGroups.of(by.groups())).setOwnerGroupsMs(System.currentTimeMillis());
            return changed.build();
        });
        if (isPaused) store.fence(name, writer -> {});
    }

    /** Fails unless the query's text is valid in today's dialect, and its stored totals keep their meaning. */
    private void checkInTodaysDialect(String name, LiveDefinition definition) throws InterruptedException {
        LiveCheckpoint at = checkpoint(name, definition);
        LiveCheckpoint today = bind(
                definition.getSelect(),
                definition,
                RunStatement.newBuilder()
                        .setTarget(new LiveTopics(context).target(name, definition))
                        .setCheckpoint(at));
        if (at.getHasTotals() && !at.getShape().equals(today.getShape()))
            throw new SqlFailure(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the query cannot go on from its position, since today's dialect computes its totals differently")
                    .withHint("Compute them again: ALTER LIVE QUERY " + Lexer.quoteName(name)
                            + " WITH (start = 'earliest'), then resume it.");
    }

    /** Has the query read the records again that are now in its topic for errors. Those that it still cannot use go to that topic's end. */
    void retry(String name) throws InterruptedException {
        requireErrorsLevel();
        LiveDefinition before = find(name, store.definitions());
        LiveCheckpoint at = checkpoint(name, before);
        Optional<TopicImage> topic =
                context.metadata().image().topic(new LiveTopics(context).errorsTopic(name, before));
        long records = LiveListing.retriable(at);
        if (topic.isEmpty() || records == 0) {
            notice("the live query has no records to retry");
            return;
        }
        List<TopicPartition> partitions = IntStream.range(
                        0, topic.get().partitions().size())
                .mapToObj(number -> new TopicPartition(topic.get().name(), number))
                .toList();
        Map<TopicPartition, TopicCalls.Bounds> bounds = await(new TopicCalls(context.own()).exactBounds(partitions));
        LiveCheckpoint.Builder ends =
                LiveCheckpoint.newBuilder().setTopicId(topic.get().id().toString());
        partitions.forEach(partition ->
                ends.addReadBelow(Objects.requireNonNull(bounds.get(partition)).highWatermark()));
        change(name, all -> {
            if (!find(name, all).getId().equals(before.getId()))
                throw new SqlFailure(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the live query was changed meanwhile: try again");
            return find(name, all).toBuilder().setRetry(ends).build();
        });
        notice("the live query will read " + records + (records == 1 ? " record" : " records") + " again"
                + (before.getPaused() ? " when it is resumed" : "")
                + (at.getHasWindows()
                        ? "; each window gets a further row for them, with the header akkord-retried"
                        : ""));
    }

    private void notice(String message) {
        notices.accept(SqlNotice.newBuilder().setMessage(message).build());
    }

    private void requireErrorsLevel() {
        Feature.LIVE_QUERY_ERRORS
                .refusalAt(context.metadata().image().featureLevel())
                .ifPresent(refusal -> {
                    throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, refusal.message());
                });
    }

    void drop(LiveStatement.Drop statement) throws InterruptedException {
        String name = statement.name();
        Map<String, LiveDefinition> before = store.definitions();
        if (statement.mayBeMissing() && !before.containsKey(name)) return;
        LiveDefinition dropped = find(name, before);
        String id = dropped.getId();
        change(name, all -> all.containsKey(name) && !all.get(name).getId().equals(id) ? all.get(name) : null);
        store.fence(name, writer -> {
            // A query that was created under the name meanwhile keeps its status.
            if (!store.definitions().containsKey(name)) writer.put(LiveStore.STATUSES, name, null);
        });
        new LiveTopics(context).deleteOwn(name, dropped);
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

    /** Puts the options and the text into the definition, has the engine bind the query, and returns where it would begin. */
    private LiveCheckpoint check(
            String name, LiveDefinition.Builder definition, Map<String, String> options, String select)
            throws InterruptedException {
        definition
                .setSelect(select.strip())
                .setOptions(LiveStatement.with(options, definition.getOptions()))
                .setKeyColumn(options.getOrDefault("key", definition.getKeyColumn()))
                .setErrorsTopic(options.getOrDefault("errors", definition.getErrorsTopic()));
        if (options.containsKey("lenient")) requireErrorsLevel();
        if (options.containsKey("format")) definition.setUsesSchema("schema".equals(options.get("format")));
        List<String> written = Stream.of(definition.getOutputTopic(), definition.getErrorsTopic())
                .filter(topic -> !topic.isEmpty())
                .toList();
        for (String topic : written) {
            context.rights().apply(caller.caller()).require(Operation.WRITE, Resource.topic(topic));
            InternalTopics.checkChange(context.metadata().image(), topic, null);
            if (context.metadata()
                    .image()
                    .topic(topic)
                    .filter(image -> image.config().containsKey(SqlTableSettings.VIEW))
                    .isPresent())
                throw new SqlFailure(
                        SqlState.WRONG_OBJECT_TYPE, "a live query cannot write into the view \"" + topic + "\"");
        }
        LiveTarget target = new LiveTopics(context).target(name, definition.build());
        TargetTopic errors = target.getErrors();
        if (!definition.getErrorsTopic().isEmpty()
                && (errors.getNeedsKeys()
                        || errors.getKeysValue() + errors.getValuesValue() > 0
                        || errors.getName().equals(definition.getOutputTopic())))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "the topic for errors must be a topic of its own, without compaction or a required schema");
        LiveCheckpoint start = bind(
                select,
                definition.build(),
                RunStatement.newBuilder().setTarget(target).setChecksReplay(true));
        if (Stream.concat(Stream.of(start), start.getMoreSourcesList().stream())
                .anyMatch(source -> written.contains(source.getTopic())))
            throw new SqlFailure(
                    SqlState.INVALID_PARAMETER_VALUE, "a live query cannot write into the topic that it follows");
        return start;
    }

    /** Has the engine bind the query without running it, and returns its first checkpoint. */
    private LiveCheckpoint bind(String select, LiveDefinition definition, RunStatement.Builder run)
            throws InterruptedException {
        run.setRequest(SqlRequest.newBuilder()
                        .setStatement(select)
                        .setTimeZone(definition.getTimeZone())
                        .setDescribeOnly(true))
                .setLive(context.options(definition));
        LiveCheckpoint start = LiveCheckpoint.getDefaultInstance();
        for (FromEngine output : await(context.checking()
                .apply(caller, run)
                .filter(each -> !each.getResponse().hasProgress())
                .runWith(Sink.seq(), context.system()))) {
            if (output.getResponse().hasError())
                throw SqlErrors.of(output.getResponse().getError());
            if (output.getResponse().hasColumns())
                checkColumns(output.getResponse().getColumns().getColumnsList());
            if (output.getResponse().hasNotice())
                notices.accept(output.getResponse().getNotice());
            if (output.hasCheckpoint()) start = output.getCheckpoint();
        }
        return start;
    }

    private static void checkColumns(List<SqlColumn> columns) {
        Set<String> names = new HashSet<>();
        for (SqlColumn column : columns)
            if (!names.add(column.getName()))
                throw new SqlFailure(
                                SqlState.AMBIGUOUS_COLUMN, "the result has two columns \"" + column.getName() + "\"")
                        .withHint("They become the fields of a JSON object. Name them with AS.");
    }

    private void change(String name, Change change) throws InterruptedException {
        store.changeDefinitions(writer -> writer.put(LiveStore.DEFINITIONS, name, change.apply(store.definitions())));
    }
}

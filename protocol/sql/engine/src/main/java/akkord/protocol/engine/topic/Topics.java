package akkord.protocol.engine.topic;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.EngineSetup;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.TableNames;
import akkord.protocol.grpc.engine.TopicColumns;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.SqlEndOffsets;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlSnapshot;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.NearestName;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.collect.Lists;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The topics as one statement sees them: those that its user may read, each as it was when the statement first named it. */
public final class Topics {

    private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);
    private static final int RETRY_MILLIS = 200;

    private final SessionLink link;
    private final EngineSetup setup;
    private final Schemas schemas;
    private final List<TopicColumns> stored;
    private final Progress discovery;
    private final Progress scans;
    private final Map<String, TopicSnapshot> snapshots = new LinkedHashMap<>();
    private final boolean isLenient;
    private Set<BadValue.Kind> harmless = Set.of(BadValue.Kind.TOMBSTONE);
    private @Nullable TableNames names;

    /** How far the earlier statements of a REPEATABLE READ transaction have read. */
    private SqlSnapshot earlier = SqlSnapshot.getDefaultInstance();

    /** @param stored the columns of a named live query's topics */
    public Topics(SessionLink link, EngineSetup setup, List<TopicColumns> stored, boolean isLenient) {
        this.isLenient = isLenient;
        this.stored = stored;
        this.link = link;
        this.setup = setup;
        schemas = new Schemas(link);
        discovery = new Progress(link, true);
        scans = new Progress(link, false);
    }

    /** Ends the snapshot's topics at its offsets. Call it before any topic is named. */
    public void readAsOf(SqlSnapshot snapshot) {
        earlier = snapshot;
    }

    /** Returns the end offsets of the topics that this statement has named, and {@link #readAsOf} did not have. */
    public SqlSnapshot newEnds() {
        SqlSnapshot.Builder ends = SqlSnapshot.newBuilder();
        for (TopicSnapshot topic : snapshots.values())
            if (!earlier.containsTopics(topic.id()))
                ends.putTopics(
                        topic.id(),
                        SqlEndOffsets.newBuilder()
                                .addAllOffsets(Lists.transform(topic.spans(), ReadRange.Span::below))
                                .build());
        return ends.build();
    }

    public SessionLink link() {
        return link;
    }

    public EngineSetup setup() {
        return setup;
    }

    /** Whether the statement gets a notice instead of an error where its result is incomplete. */
    public boolean isLenient() {
        return isLenient;
    }

    /** Names the kinds of bad values that cannot falsify this statement's result. */
    public void tolerate(Set<BadValue.Kind> kinds) {
        harmless = kinds;
    }

    /** Sorted. */
    public List<String> names() {
        return listed().getAllList().stream().sorted().toList();
    }

    /** Returns those of the {@link #names} that are views. */
    public Set<String> views() {
        return Set.copyOf(listed().getViewsList());
    }

    private TableNames listed() {
        if (names == null) names = link.call(NodeCall.newBuilder().setListTopics(true), TableNames.parser());
        return names;
    }

    /** The topic with this name, or else the only one whose name differs from it in case. */
    public TopicSnapshot get(String name) {
        try {
            return exactly(name);
        } catch (SqlFailure refused) {
            if (refused.state() != SqlState.UNDEFINED_TABLE && refused.state() != SqlState.INSUFFICIENT_PRIVILEGE)
                throw refused;
            List<String> similar =
                    names().stream().filter(name::equalsIgnoreCase).toList();
            if (similar.size() == 1) return exactly(similar.get(0));
            SqlFailure failure = refused.state() == SqlState.UNDEFINED_TABLE
                    ? new SqlFailure(SqlState.UNDEFINED_TABLE, "relation \"" + name + "\" does not exist")
                    : refused;
            throw failure.withHint(NearestName.to(name, names())
                    .map(nearest -> "Perhaps you meant the topic " + Lexer.quoteName(nearest) + ".")
                    .orElse(""));
        }
    }

    /** Reads the records that were skipped when the columns were found. False if that adds no column. */
    public boolean findRareColumns() {
        boolean found = false;
        for (TopicSnapshot topic : snapshots.values()) found |= topic.findRareColumns();
        return found;
    }

    /** Reads the topics in which a schema has renamed this field as their records were written. Returns whether there is one. */
    public boolean findFormerName(String column) {
        List<TopicSnapshot> renaming = snapshots.values().stream()
                .filter(topic -> topic.hasFormerName(column))
                .toList();
        if (!isLenient && !renaming.isEmpty())
            throw new SqlFailure(
                            SqlState.UNDEFINED_COLUMN,
                            "column \"" + column + "\" does not exist: the schema of \""
                                    + renaming.get(0).name() + "\" has renamed or removed it")
                    .withHint(
                            "Use its present name, which DESCRIBE shows. To read each record with the fields that it was written with: SET lenient = on.");
        renaming.forEach(topic -> snapshots.put(topic.name(), topic.asWritten()));
        return !renaming.isEmpty();
    }

    /** Of all topics that the statement has named. */
    public List<String> columnNames() {
        return snapshots.values().stream()
                .flatMap(topic -> topic.table().columns().stream())
                .map(akkord.protocol.engine.duckdb.DuckSession.Column::name)
                .toList();
    }

    /** The topic as it is now, or as soon as it has no open transaction. */
    public TopicSnapshot settled(String name) {
        while (true) {
            snapshots.remove(name);
            if (!exactly(name).hasOpenTransaction()) return exactly(name);
            link.pause(RETRY_MILLIS);
        }
    }

    /** About the values that did not fit in the scans so far. */
    public List<SqlNotice> notices() {
        return snapshots.values().stream()
                .flatMap(topic -> topic.notices().stream())
                .toList();
    }

    private TopicSnapshot exactly(String name) {
        return snapshots.computeIfAbsent(name, absent -> {
            TopicState state = withEarlierEnds(describe(name));
            Optional<TopicColumns> own = stored.stream()
                    .filter(columns ->
                            columns.getTopicId().equals(state.getColumns().getTopicId()))
                    .findAny();
            return new TopicSnapshot(
                    link,
                    setup,
                    state,
                    schemas,
                    bad -> isLenient || harmless.contains(bad.kind()),
                    own,
                    own.filter(TopicColumns::getAsWritten).isPresent(),
                    discovery,
                    scans);
        });
    }

    /** A partition that was added since then is empty. */
    private TopicState withEarlierEnds(TopicState now) {
        SqlEndOffsets ends = earlier.getTopicsMap().get(now.getColumns().getTopicId());
        if (ends == null) return now;
        TopicState.Builder state = now.toBuilder();
        for (int partition = 0; partition < now.getPartitionsCount(); partition++) {
            OffsetSpan.Builder span = state.getPartitionsBuilder(partition);
            long end = partition < ends.getOffsetsCount() ? ends.getOffsets(partition) : 0;
            span.setBelow(Math.max(span.getFrom(), Math.min(span.getBelow(), end)));
        }
        return state.build();
    }

    /** Waits out a change of leader. */
    private TopicState describe(String name) {
        long start = System.nanoTime();
        while (true) {
            try {
                return link.call(NodeCall.newBuilder().setDescribeTopic(name), TopicState.parser());
            } catch (SqlFailure failure) {
                if (failure.state() != SqlState.SYSTEM_ERROR || System.nanoTime() - start > LEADER_WITHIN.toNanos())
                    throw failure;
                link.pause(RETRY_MILLIS);
            }
        }
    }
}

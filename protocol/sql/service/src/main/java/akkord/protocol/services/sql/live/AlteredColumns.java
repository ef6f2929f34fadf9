package akkord.protocol.services.sql.live;

import akkord.protocol.grpc.engine.FieldSummary;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.TopicColumns;
import java.util.List;

/** The columns with which a named query goes on after ALTER. */
final class AlteredColumns {
    private AlteredColumns() {}

    /** Returns the columns that ALTER has found, with room for the digits of the totals, whose records may be gone. */
    static List<TopicColumns> of(LiveCheckpoint found, LiveCheckpoint stored) {
        if (!stored.getHasTotals()) return found.getColumnsList();
        LiveCheckpoint.Builder altered = found.toBuilder();
        for (TopicColumns.Builder topic : altered.getColumnsBuilderList())
            for (TopicColumns before : stored.getColumnsList())
                if (before.getTopicId().equals(topic.getTopicId()))
                    topic.getFieldsBuilderList().forEach(field -> widen(field, before));
        return altered.build().getColumnsList();
    }

    private static void widen(FieldSummary.Builder field, TopicColumns stored) {
        for (FieldSummary before : stored.getFieldsList())
            if (before.getName().equals(field.getName()))
                field.setWholeDigits(Math.max(field.getWholeDigits(), before.getWholeDigits()))
                        .setFractionDigits(Math.max(field.getFractionDigits(), before.getFractionDigits()))
                        .setBeyondDouble(field.getBeyondDouble() || before.getBeyondDouble())
                        .setBeyondLong(field.getBeyondLong() || before.getBeyondLong());
    }
}

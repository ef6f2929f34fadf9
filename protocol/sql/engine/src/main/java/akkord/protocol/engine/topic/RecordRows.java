package akkord.protocol.engine.topic;

import akkord.protocol.engine.duckdb.RowSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.duckdb.DuckDBColumnType;

/**
 * Records as the rows of their topic's table.
 *
 * @param problems asked once for each scan
 */
record RecordRows(
        TopicTable table,
        RecordDecoder decoder,
        long rows,
        Function<Problems, RecordCursor> records,
        Supplier<Problems> problems)
        implements RowSource {

    @Override
    public List<DuckDBColumnType> types() {
        return table.vectorTypes();
    }

    @Override
    public Scan scan(int[] columns) {
        Problems counted = problems.get();
        return new RecordScan(table, columns, records.apply(counted), decoder, counted);
    }
}

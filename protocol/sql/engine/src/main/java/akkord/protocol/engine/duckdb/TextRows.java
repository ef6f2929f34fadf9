package akkord.protocol.engine.duckdb;

import java.util.Collections;
import java.util.List;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkWriter;

/** Rows in memory, each value as its {@code toString}. */
public record TextRows(int width, List<List<?>> values) implements RowSource {

    @Override
    public List<DuckDBColumnType> types() {
        return Collections.nCopies(width, DuckDBColumnType.VARCHAR);
    }

    @Override
    public long rows() {
        return values.size();
    }

    @Override
    public Scan scan(int[] columns) {
        return new Scan() {
            private int done;

            @Override
            public int fill(DuckDBDataChunkWriter chunk) {
                int count = (int) Math.min(chunk.capacity(), values.size() - done);
                for (int vector = 0; vector < columns.length; vector++) {
                    String[] texts = new String[count];
                    for (int row = 0; row < count; row++)
                        texts[row] = values.get(done + row).get(columns[vector]).toString();
                    chunk.vector(vector).setStrings(0, texts);
                }
                done += count;
                return count;
            }

            @Override
            public void close() {}
        };
    }
}

package akkord.protocol.engine.duckdb;

import java.util.List;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkWriter;

/** Rows that DuckDB can read, any number of times. In SQL its columns are named c0, c1 and so on. */
public interface RowSource {

    List<DuckDBColumnType> types();

    /** An estimate, by which DuckDB orders joins. */
    long rows();

    /** @param columns the index of the column that each vector of a chunk takes */
    Scan scan(int[] columns);

    interface Scan {

        /** Returns the number of rows written; 0 at the end. */
        int fill(DuckDBDataChunkWriter chunk);

        void close();
    }
}

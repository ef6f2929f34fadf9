package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import java.util.List;

/**
 * A query that DuckDB has bound.
 *
 * @param parameterTypes only for a statement that is described and not run
 * @param reads a sentence about each scan of a topic
 */
public record Plan(String sql, List<DuckSession.Column> columns, List<String> parameterTypes, List<String> reads) {}

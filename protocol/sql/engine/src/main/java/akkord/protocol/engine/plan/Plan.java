package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import java.util.List;

/**
 * A query that DuckDB has bound.
 *
 * @param parameterTypes only for a statement that is described and not run
 */
public record Plan(String sql, List<DuckSession.Column> columns, List<String> parameterTypes) {}

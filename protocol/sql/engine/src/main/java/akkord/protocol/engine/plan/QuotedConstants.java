package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;

/** Checks the quoted constants that DuckDB converts to a field's type, as in {@code code = 'timeout'}. */
final class QuotedConstants {
    private QuotedConstants() {}

    /** @throws DuckSession.Failed if a constant is no value of its type */
    static void check(DuckSession duck, String sql) {
        for (JsonNode cast : Trees.all(
                ImplicitRounding.plan(duck, sql),
                node -> Trees.type(node).equals("OPERATOR_CAST") && ImplicitRounding.isImplicit(node))) {
            JsonNode constant = cast.at("/children/0/value/value");
            String alias = cast.at("/return_type/type_info/alias").asText();
            String type = alias.isEmpty() ? cast.at("/return_type/id").asText().replace("DECIMAL", "DOUBLE") : alias;
            if (constant.isTextual() && type.matches("BOOLEAN|BIGINT|DOUBLE|JSON"))
                duck.value("SELECT CAST(" + Lexer.quoteString(constant.asText()) + " AS " + type + ")");
        }
    }
}

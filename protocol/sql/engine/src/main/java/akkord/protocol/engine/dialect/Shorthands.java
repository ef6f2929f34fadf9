package akkord.protocol.engine.dialect;

import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.Tokens;

/** The statements that stand for queries of the catalogue: {@code SHOW TABLES} and {@code DESCRIBE topic}. */
public final class Shorthands {

    private Shorthands() {}

    /** Other statements are returned as they are. @param topicName resolves a name to that of a topic, or throws */
    public static String expand(String statement, java.util.function.UnaryOperator<String> topicName) {
        Tokens tokens = new Tokens(statement);
        if (tokens.accept("show", "tables") || tokens.accept("show", "topics")) {
            tokens.expectEnd();
            return "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1";
        }
        if (!tokens.accept("describe")) return statement;
        StringBuilder name = new StringBuilder(tokens.name());
        while (tokens.accept(".")) name.append('.').append(tokens.name());
        tokens.expectEnd();
        return "SELECT column_name AS name, data_type AS type FROM information_schema.columns WHERE table_schema = 'public'"
                + " AND table_name = " + Lexer.quoteString(topicName.apply(name.toString()))
                + " ORDER BY ordinal_position";
    }
}

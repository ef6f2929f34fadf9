package akkord.protocol.engine.dialect;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;

/** Refuses rare forms that mean something else in DuckDB and have no translation.  */
public final class RareForms {
    private RareForms() {}

    public static void check(String statement) {
        for (Tokens in = new Tokens(statement); !in.atEnd(); in.next()) {
            boolean hasArguments = in.peek(1).is("(");
            if (in.peek(0).is("x")
                    && isString(in.peek(1))
                    && in.peek(0).end() == in.peek(1).start())
                throw refusal(in, "hexadecimal bit strings are not supported; write an integer, or '\\x1f'::bytea");
            if (in.peek(0).is("json_object")
                    && hasArguments
                    && in.peek(2).text().matches("(?s)\\{.*}"))
                throw refusal(in, "json_object takes no arrays of keys and values; write json_build_object");
            // DuckDB reads 0x10 as 0 with the alias x10.
            if (in.peek(0).text().equals("0")
                    && in.peek(0).end() == in.peek(1).start()
                    && in.peek(1).text().matches("(?i)[xob][_\\p{XDigit}]+"))
                throw refusal(in, "a number must be decimal; write 16 or '0x10'::int");
        }
    }

    private static boolean isString(Token token) {
        return token.kind() == Token.Kind.STRING;
    }

    private static SqlFailure refusal(Tokens in, String message) {
        return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, message).at(in.position(in.peek(0)));
    }
}

package akkord.protocol.engine.dialect;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Tokens;
import java.util.function.Consumer;

/** Finds rare forms that mean something else in DuckDB and have no translation. Those whose result is usually right only get a notice. */
public final class RareForms {
    private RareForms() {}

    public static void check(String statement, Consumer<String> notices) {
        boolean hasChar = false;
        boolean hasVarchar = false;
        for (Tokens in = new Tokens(statement); !in.atEnd(); in.next()) {
            boolean hasArguments = in.peek(1).is("(");
            boolean isType =
                    in.peek(-1).is("::") || (in.peek(-1).is("as") && in.peek(1).is(")")) || isString(in.peek(1));
            if ((in.peek(0).is("bit") && hasArguments)
                    || (in.peek(0).is("x")
                            && isString(in.peek(1))
                            && in.peek(0).end() == in.peek(1).start()))
                throw refusal(in, "bit strings are not supported; write an integer, or '\\x1f'::bytea");
            if (in.peek(0).is("timestamp") && hasArguments && in.peek(2).text().matches("[1245]"))
                notices.accept("this precision of a timestamp keeps more digits than in PostgreSQL; write 0, 3 or 6");
            if (in.peek(0).is("json_object")
                    && hasArguments
                    && in.peek(2).text().matches("(?s)\\{.*}"))
                throw refusal(in, "json_object takes no arrays of keys and values; write json_build_object");
            if (isType && in.peek(0).isAny("real", "float4"))
                notices.accept(
                        "a real is compared and computed in single precision, also where PostgreSQL uses double precision; write float8");
            if (isType && in.peek(0).is("bpchar") && !hasArguments)
                notices.accept("the trailing spaces of a bpchar count, unlike in PostgreSQL; write char(n) or text");
            // DuckDB reads 0x10 as 0 with the alias x10.
            if (in.peek(0).text().equals("0")
                    && in.peek(0).end() == in.peek(1).start()
                    && in.peek(1).text().matches("(?i)[xob][_\\p{XDigit}]+"))
                throw refusal(in, "a number must be decimal; write 16 or '0x10'::int");
            if (isUncastExponent(in))
                notices.accept(
                        "a number with an exponent is double precision, and numeric in PostgreSQL; write all its digits, or cast it, as in 1e6::float8");
            boolean mayBeType = isType || in.peek(-1).is("as") || hasArguments;
            hasChar |= mayBeType
                    && in.peek(0).isAny("char", "character", "bpchar")
                    && !in.peek(1).is("varying");
            hasVarchar |= mayBeType && (in.peek(0).is("varchar") || in.peek(1).is("varying"));
        }
        if (hasChar && hasVarchar)
            notices.accept(
                    "the trailing spaces of a varchar count when it is compared with a char(n), unlike in PostgreSQL; cast both to char(n) or to text");
    }

    private static boolean isUncastExponent(Tokens in) {
        return in.peek(0).kind() == Token.Kind.NUMBER
                && in.peek(0).text().matches("[\\d.]+[eE].+")
                && !in.peek(1).is("::")
                && !in.peek(-2).is("cast");
    }

    private static boolean isString(Token token) {
        return token.kind() == Token.Kind.STRING;
    }

    private static SqlFailure refusal(Tokens in, String message) {
        return new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, message).at(in.position(in.peek(0)));
    }
}

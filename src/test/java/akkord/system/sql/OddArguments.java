package akkord.system.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Calls each function, operator and cast that PostgreSQL has for the usual types with odd arguments, in PostgreSQL and in Akkord. */
final class OddArguments {
    private static final int CALLS_EACH = 60;
    private static final Map<String, List<String>> SCALARS = Map.of(
            "text",
                    List.of(
                            "", "a", "a_b", "a\\_b", "%", " a b ", "a,b,,c", "a\nb", "a.b", "ab", "12", "1.5", "Ab",
                            "day", "UTC", "a'b"),
            "integer", List.of("0", "1", "-1", "2", "3", "-7", "100"),
            "bigint", List.of("0", "1", "-3", "10", "9007199254740993"),
            "double precision", List.of("0", "1", "-1", "0.25", "-2.75", "1e20", "1e-7"),
            "boolean", List.of("true", "false"),
            "date", List.of("2024-02-29", "1969-12-31", "2026-01-31"),
            "timestamp without time zone",
                    List.of("2024-02-29 23:59:59.999", "1969-12-31 12:00:00", "2026-03-29 01:30:00"),
            "timestamp with time zone",
                    List.of("2024-02-29 23:59:59.999+00", "1969-12-31 12:00:00+00", "2026-03-29 00:30:00+00"),
            "interval", List.of("1 day", "1 month", "90 minutes"),
            "json", List.of("{\"a\":{\"b\":1.50},\"\":null,\"12\":\"x\"}", "[1,\"a\",null,[]]", "\"a\"", "null"));
    private static final Map<String, List<String>> VALUES =
            com.google.common.collect.ImmutableMap.<String, List<String>>builder()
                    .putAll(SCALARS)
                    .put("numeric", List.of("0", "1", "-1", "0.5", "2.5", "-2.75", "1234.5678"))
                    .put("time without time zone", List.of("00:00:00", "12:30:00.5", "23:59:59"))
                    .put("integer[]", List.of("{}", "{1}", "{3,1,1}", "{2,NULL}"))
                    .build();

    /** Each row has an expression with $1, $2 and so on, and the types of those. Functions behind operators are left out. */
    private static final String SIGNATURES = """
  SELECT quote_ident(proname) || '(' || (SELECT string_agg('$' || n, ', ') FROM generate_series(1, pronargs) n) || ')', oidvectortypes(proargtypes)
  FROM pg_proc p WHERE prokind = 'f' AND provolatile <> 'v' AND NOT proretset AND pronargs > 0 AND pronamespace = 11
      AND proname !~ '^(pg_|has_|ts|to_ts|to_reg|hash|int|float|bool|text|bt|in_range|timestamp|date_[^pbt]|xml|cash)|_(send|larger|smaller|description)$'
      AND (proname !~ '_' AND length(proname) < 4 OR NOT EXISTS (SELECT FROM pg_operator WHERE oprcode = p.oid))
  UNION SELECT '$1 ' || oprname || ' $2', format_type(oprleft, NULL) || ', ' || format_type(oprright, NULL) FROM pg_operator
      WHERE oprleft <> 0 AND oprname NOT IN ('<', '<=', '>=', '<>')
  UNION SELECT '$1::' || b, a FROM unnest('{text,integer,double precision,boolean,date,interval}'::text[]) a,
      unnest('{text,varchar(2),integer,boolean,date}'::text[]) b
  UNION SELECT '(SELECT ' || proname || '(x) FROM (VALUES ($1), ($2), ($3)) v(x))', concat_ws(', ', t, t, t)
              FROM pg_proc, oidvectortypes(proargtypes) t WHERE prokind = 'a' AND pronargs = 1 AND proname !~ '^(min|max|mode|array_agg)$' AND t IN ('integer', 'boolean', 'interval')
            UNION VALUES ('greatest($1, $2)', 'integer, numeric'), ('format($p$%s %L$p$, $1, $2)', 'boolean, text'), ('$1::text', 'numeric'), ('$1::text', 'integer[]'),
              ('$1 = ANY ($2)', 'integer, integer[]'), ('$1 <> ALL ($2)', 'integer, integer[]'), ('$1::integer', 'numeric'),
              ('$1 SIMILAR TO $p$a_b|%.%$p$', 'text'), ('(ARRAY[1, 2, 3])[$1]', 'integer'), ('concat($1, $2)', 'text, double precision'),
      ('array_length(string_to_array($1, '',''), $2)', 'text, integer'), ('extract(milliseconds FROM $1)', 'timestamp with time zone')
  ORDER BY 1, 2""";

    private final Connection oracle;
    private final Connection akkord;
    private final Random random;
    private int answered;
    /** Whether the last refused statement had a function or operator that Akkord has. */
    private boolean isKnown;

    OddArguments(Connection oracle, Connection akkord, Random random) throws SQLException {
        this.oracle = oracle;
        this.akkord = akkord;
        this.random = random;
        Rows.run(oracle, """
   CREATE FUNCTION attempt(call text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text; BEGIN
       EXECUTE 'SELECT CASE WHEN v IS NULL THEN ''null'' ELSE format(''%s'', v) END FROM (SELECT ' || call || ') t(v)' INTO result;
       RETURN result;
   EXCEPTION WHEN OTHERS THEN RETURN 'refused'; END $$""");
    }

    /** The signatures for which Akkord has given a result. */
    int answered() {
        return answered;
    }

    /** By expression: calls for which both give a result, but not the same. */
    Map<String, String> differences() throws SQLException {
        Map<String, String> differences = new TreeMap<>();
        for (String signature : Rows.of(oracle, SIGNATURES)) {
            String expression = signature.substring(0, signature.lastIndexOf('|'));
            List<String> types = List.of(signature
                    .substring(signature.lastIndexOf('|') + 1)
                    .replaceAll("any(compatible)?array", "integer[]")
                    .replaceAll("any(element|compatible|nonarray)", "integer")
                    .split(", "));
            if (VALUES.keySet().containsAll(types))
                compare(expression, types).ifPresent(found -> differences.putIfAbsent(expression, found));
        }
        return differences;
    }

    private Optional<String> compare(String expression, List<String> types) throws SQLException {
        Set<List<String>> drawn = new LinkedHashSet<>();
        for (int i = 0; i < CALLS_EACH; i++)
            drawn.add(types.stream().map(this::draw).toList());
        List<List<String>> calls = new ArrayList<>(drawn);
        List<String> expected = new ArrayList<>(Rows.of(
                oracle,
                "SELECT attempt(unnest(ARRAY["
                        + calls.stream()
                                .map(call -> quoted(filled(expression, call)))
                                .collect(Collectors.joining(", ")) + "]))"));
        StringJoiner rows = new StringJoiner(", ");
        for (int i = 0; i < calls.size(); i++)
            if (!expected.get(i).equals("refused")) rows.add("(" + i + ", " + String.join(", ", calls.get(i)) + ")");
        String ofRow = filled(expression, List.of("a", "b", "c", "d", "e", "f", "g"));
        String from = " FROM (VALUES " + rows + ") t(n, "
                + String.join(", ", List.of("a", "b", "c", "d", "e", "f", "g").subList(0, types.size())) + ")";
        // A call that Akkord refuses must not hide the others.
        List<String> actual =
                ask("SELECT n, v[1] FROM (SELECT n, try([" + ofRow + "]) AS v" + from + ") WHERE v IS NOT NULL");
        if (actual.isEmpty() && isKnown) actual = ask("SELECT n, " + ofRow + from);
        if (!actual.isEmpty()) answered++;
        for (String row : actual) {
            int call = Integer.parseInt(row.substring(0, row.indexOf('|')));
            String value = row.substring(row.indexOf('|') + 1);
            if (!isSame(expected.get(call), value))
                return Optional.of(
                        filled(expression, calls.get(call)) + " is " + value + " instead of " + expected.get(call));
        }
        return Optional.empty();
    }

    private List<String> ask(String query) {
        try {
            return Rows.of(akkord, query);
        } catch (SQLException refused) {
            isKnown = !List.of("42883", "42601").contains(refused.getSQLState());
            return List.of();
        }
    }

    private String draw(String type) {
        List<String> values = VALUES.get(type);
        return "(" + (random.nextInt(12) == 0 ? "NULL" : quoted(values.get(random.nextInt(values.size())))) + "::"
                + type + ")";
    }

    private static String filled(String expression, List<String> arguments) {
        return Pattern.compile("\\$(\\d)")
                .matcher(expression)
                .replaceAll(place -> Matcher.quoteReplacement(arguments.get(Integer.parseInt(place.group(1)) - 1)));
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private static boolean isSame(String expected, String actual) {
        Double a = com.google.common.primitives.Doubles.tryParse(expected);
        Double b = com.google.common.primitives.Doubles.tryParse(actual);
        return expected.equals(actual)
                || (a != null && b != null && Math.abs(a - b) <= 1e-11 * Math.max(1, Math.abs(a)));
    }
}

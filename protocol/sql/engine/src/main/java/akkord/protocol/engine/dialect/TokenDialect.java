package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.regex.Regex;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.sql.ArrayText;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import akkord.protocol.sql.Token;
import akkord.protocol.sql.Token.Kind;
import akkord.protocol.sql.Tokens;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites what DuckDB would not parse as PostgreSQL does, and puts the parameters in as literals. Comments are dropped and all
 * strings get plain quotes, so DuckDB's lexer cannot disagree about where a parameter is.
 */
public final class TokenDialect {

    /** Stands in for {@code ->}, which binds less tightly than AND in DuckDB. It binds like {@code ->>}. */
    static final String JSON_ARROW = ">>=";

    /** The macro around a number in the path of {@code #>}. Without an argument it stands for the empty path. */
    public static final String PATH_STEP = "pg_path_step";

    /** Marks the start of a computed pattern of SIMILAR TO, which DuckDB parses as a call of its own {@code regexp_full_match}. */
    static final String SIMILAR_PATTERN = "akkord_similar";

    /** The alias of a second subquery around each LATERAL one, since the syntax tree lacks that word. */
    static final String LATERAL = "akkord_lateral";

    private static final int PARAMETERS_MAX = 65_535;
    private static final int DECIMAL_DIGITS_MAX = 38;

    private static final String BARE_NUMERIC = "decimal(38," + ResultType.BARE_NUMERIC_SCALE + ")";

    /** The types whose bare name is unknown to DuckDB or means another type there. */
    private static final Map<String, String> TYPES = Map.of(
            "numeric",
            BARE_NUMERIC,
            "decimal",
            BARE_NUMERIC,
            "float",
            "double",
            "name",
            "varchar",
            "unknown",
            "varchar",
            "oid",
            "bigint",
            "regclass",
            "varchar",
            "regtype",
            "varchar");

    /** Casts to these only change how PostgreSQL prints an object's number. */
    private static final Set<String> OBJECT_TYPES = Set.of("regclass", "regtype", "regproc", "regnamespace", "regrole");

    /** Only parameters have these types. They differ from {@code text} in whether trailing spaces count. */
    private static final Set<String> CHARACTER_TYPES = Set.of("varchar", "varchar[]", "bpchar");

    private final Tokens in;
    private final SqlRequest request;

    private final ToLongFunction<String> relationOid;
    private final StringBuilder out = new StringBuilder();

    /** For each open parenthesis, whether it is that of a CAST. */
    private final Deque<Boolean> inCast = new ArrayDeque<>();

    /** The places of the closing parentheses of LATERAL subqueries. */
    private final Set<Integer> lateralEnds = new HashSet<>();

    private boolean expectsType;

    private TokenDialect(SqlRequest request, ToLongFunction<String> relationOid) {
        this.in = new Tokens(request.getStatement());
        this.request = request;
        this.relationOid = relationOid;
    }

    /** With {@code describe_only} the parameters stay. @param relationOid for {@code 'name'::regclass} */
    public static String translate(SqlRequest request, ToLongFunction<String> relationOid) {
        TokenDialect dialect = new TokenDialect(request, relationOid);
        while (!dialect.in.atEnd()) {
            dialect.next();
            dialect.markLateral();
        }
        String sql = dialect.out.toString();
        if (sql.indexOf('\0') >= 0)
            throw new SqlFailure(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "text cannot contain the character U+0000");
        return sql;
    }

    /** A type of {@link SqlType} as DuckDB names it. */
    public static String duckType(String type) {
        SqlType element = element(type);
        return (element == SqlType.NUMERIC ? BARE_NUMERIC : element.typeName()) + (SqlType.isArray(type) ? "[]" : "");
    }

    private void markLateral() {
        if (lateralEnds.remove(in.peek(-1).start())) out.append(" " + LATERAL + ")");
        if (!in.peek(-1).is("lateral") || !in.peek(0).is("(")) return;
        int ahead = 0;
        for (int depth = 1; depth > 0; ) {
            Token token = in.peek(++ahead);
            if (token.kind() == Kind.END) return;
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
        }
        lateralEnds.add(in.peek(ahead).start());
        out.append(" (from ");
    }

    private void next() {
        if (in.peek(0).start() > in.peek(-1).end()) out.append(' ');
        if (in.peek(0).isName()
                && in.peek(0).name().equals("pg_catalog")
                && in.peek(1).is(".")) {
            in.take(2);
            return;
        }
        if (in.peek(2).is("_pg_expandarray") && in.accept("information_schema", ".")) return;
        Optional<String> standIn = TypeDialect.read(in, expectsType);
        standIn.ifPresent(out::append);
        boolean isType = expectsType || isTypedLiteral();
        expectsType = false;
        if (standIn.isPresent() || (isType && type()) || extract()) return;
        if (qualifiedOperator() || defaultCollation() || objectCast() || anyOfLiteral() || jsonPath() || similarTo())
            return;
        Token token = in.next();
        switch (token.kind()) {
            case WORD -> out.append(word(token));
            case QUOTED_NAME -> out.append(Lexer.quoteName(token.text()));
            case STRING -> out.append(untyped(token.text()));
            case PARAMETER -> out.append(' ').append(parameter(token)).append(' ');
            case NUMBER ->
                out.append(TypeDialect.number(
                        token.text(),
                        in.peek(0).is("::") || (in.peek(0).is("as") && Boolean.TRUE.equals(inCast.peek())),
                        in.peek(0).is("*")
                                || in.peek(in.peek(-2).is("-") ? -3 : -2).is("*")));
            case UNCLOSED -> throw in.syntaxError(token);
            default -> out.append(token.is("->") ? " " + JSON_ARROW + " " : token.text());
        }
        if (token.is("(")) inCast.push(in.peek(-2).isAny("cast", "try_cast"));
        else if (token.is(")")) inCast.poll();
        expectsType = token.is("::") || (token.is("as") && Boolean.TRUE.equals(inCast.peek()));
    }

    /** Whether a literal such as {@code numeric '1.5'} begins here, whose type needs a translation. */
    private boolean isTypedLiteral() {
        return in.peek(0).isAny("numeric", "decimal", "float") && in.peek(1).kind() == Kind.STRING;
    }

    private boolean extract() {
        if (!in.peek(0).is("extract") || !in.peek(1).is("(") || !in.peek(3).is("from")) return false;
        out.append(TypeDialect.EXTRACT + "(")
                .append(Lexer.quoteString(in.peek(2).text()))
                .append(',');
        in.take(4);
        inCast.push(false);
        return true;
    }

    private String word(Token word) {
        if (word.is("regexp_matches") && in.peek(0).is("(")) return RegexDialect.MATCHES;
        return isOnlyReservedInDuckDb(word) ? Lexer.quoteName(word.name()) : word.name();
    }

    /** @param word has just been consumed */
    private boolean isOnlyReservedInDuckDb(Token word) {
        return word.isAny("show", "describe", "summarize", "pivot", "unpivot", "unpack")
                || (word.is("at") && !in.peek(0).is("time"));
    }

    /** DuckDB would take the pattern for a regular expression. */
    private boolean similarTo() {
        if (!in.accept("similar", "to")) return false;
        Optional<String> pattern = request.getDescribeOnly() && in.peek(0).kind() == Kind.PARAMETER
                ? Optional.of("")
                : untypedText(in.peek(0));
        if (in.peek(1).is("escape")) throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "SIMILAR TO takes no ESCAPE");
        if (pattern.isEmpty() || in.peek(1).isAny("||", "::")) {
            out.append("similar to " + SIMILAR_PATTERN + "() || ");
            return true;
        }
        Token token = in.next();
        out.append("similar to ")
                .append(
                        request.getDescribeOnly() && token.kind() == Kind.PARAMETER
                                ? parameter(token)
                                : Lexer.quoteString(wholeText(Regex.ofSimilar(pattern.get()))));
        return true;
    }

    private String wholeText(String regex) {
        return Regex.ifValid(regex, "").map(Regex::re2).orElse("(?s)" + regex);
    }

    private boolean type() {
        Token name = in.peek(0);

        boolean isChar = name.kind() == Kind.QUOTED_NAME && name.text().equals("char");
        String other = isChar ? "varchar" : TYPES.get(name.name());
        if (other == null || !name.isName() || in.peek(1).is("(")) return false;
        in.next();
        out.append(other);
        return true;
    }

    private boolean qualifiedOperator() {
        if (!in.accept("operator", "(", "pg_catalog", ".")) return false;
        out.append(' ')
                .append(in.peek(0).kind() == Kind.SYMBOL ? in.next().text() : "")
                .append(' ');
        in.expect(")");
        return true;
    }

    private boolean defaultCollation() {
        int name = in.peek(1).is("pg_catalog") ? 3 : 1;
        if (!in.peek(0).is("collate")
                || !Set.of("default", "C", "POSIX").contains(in.peek(name).name())) return false;
        in.take(name + 1);
        return true;
    }

    private boolean objectCast() {
        Optional<String> relation = in.peek(0).is("cast")
                        && in.peek(3).is("as")
                        && in.peek(4).is("regclass")
                        && in.peek(5).is(")")
                ? untypedText(in.peek(2))
                : Optional.empty();
        if (relation.isPresent()) {
            out.append(oid(relation.get())).append(' ');
            in.take(6);
            return true;
        }
        Optional<String> literal = untypedText(in.peek(0));
        int cast = literal.isPresent() ? 1 : 0;
        int type = cast + (in.peek(cast + 1).is("pg_catalog") ? 3 : 1);
        if (!in.peek(cast).is("::") || !OBJECT_TYPES.contains(in.peek(type).name())) return false;
        if (literal.isPresent() && !in.peek(type).isAny("regclass", "regproc")) return false;
        if (!in.peek(type).is("regproc")
                && (literal.isEmpty() || in.peek(type + 1).is("["))) return false;
        // The catalogue has functions by their bare names. JDBC finds the array types by one.
        literal.ifPresent(name -> out.append(
                in.peek(type).is("regproc") ? Lexer.quoteString(name.replaceFirst("^pg_catalog\\.", "")) : oid(name)));
        in.take(type + 1);
        return true;
    }

    private String oid(String relation) {
        String number = relation.matches("\\d+") ? relation : Long.toString(relationOid.applyAsLong(relation));
        return number + "::" + TypeDialect.standIn("regclass", 0);
    }

    /** {@code = ANY ('{1,2}')} becomes IN, whose literals take the type of the left side. */
    private boolean anyOfLiteral() {
        boolean isAny = in.peek(0).is("=") && in.peek(1).is("any");
        boolean isNone = in.peek(0).isAny("<>", "!=") && in.peek(1).is("all");
        if (!(isAny || isNone) || !in.peek(2).is("(") || !in.peek(4).is(")")) return false;
        Optional<String> array = untypedText(in.peek(3));
        if (array.isEmpty()) return false;
        List<@Nullable String> elements = ArrayText.parse(array.get());
        out.append(isAny ? " IN (" : " NOT IN (")
                .append(elements.isEmpty() ? "SELECT NULL WHERE false" : list(elements, SqlType.TEXT))
                .append(')');
        in.take(5);
        return true;
    }

    /** {@code #> '{a,0}'} becomes a chain of arrows. */
    private boolean jsonPath() {
        if (!in.peek(0).isAny("#>", "#>>")) return false;
        boolean isEnclosed = in.peek(1).is("(");
        List<@Nullable String> steps = new ArrayList<>();
        int end = readPath(isEnclosed ? 2 : 1, steps);
        if (end == 0) return false;
        if (in.peek(end).is("::")
                && in.peek(end + 1).is("text")
                && in.peek(end + 2).is("[")
                && in.peek(end + 3).is("]")) end += 4;
        if (isEnclosed && !in.peek(end++).is(")")) return false;
        if (steps.isEmpty() && in.peek(0).is("#>>")) out.append(" ->> " + PATH_STEP + "()");
        for (int i = 0; i < steps.size(); i++) {
            String step = String.valueOf(steps.get(i));
            out.append(i == steps.size() - 1 && in.peek(0).is("#>>") ? " ->> " : " " + JSON_ARROW + " ")
                    .append(step.matches("0|-?[1-9]\\d{0,8}") ? PATH_STEP + "(" + step + ")" : Lexer.quoteString(step));
        }
        in.take(end);
        return true;
    }

    /** Reads the constant {@code '{a,b}'} or {@code ARRAY['a', $1]} so many tokens ahead. Returns where it ends, or 0 if there is none. */
    private int readPath(int from, List<@Nullable String> steps) {
        Optional<String> literal = untypedText(in.peek(from));
        if (literal.isPresent()) {
            steps.addAll(ArrayText.parse(literal.get()));
            return from + 1;
        }
        if (!in.peek(from).is("array") || !in.peek(from + 1).is("[")) return 0;
        for (int at = from + 2; ; at += 2) {
            Token step = in.peek(at);
            if (step.kind() == Token.Kind.STRING) steps.add(step.text());
            else if (step.kind() == Token.Kind.PARAMETER && (value(step).hasText() || request.getDescribeOnly()))
                steps.add(value(step).getText());
            else return 0;
            if (!in.peek(at + 1).is(",")) return in.peek(at + 1).is("]") ? at + 2 : 0;
        }
    }

    /** The text of a string, or of a parameter that stands for one. */
    private Optional<String> untypedText(Token token) {
        if (token.kind() == Kind.STRING) return Optional.of(token.text());
        if (token.kind() != Kind.PARAMETER || request.getDescribeOnly()) return Optional.empty();
        SqlParameter value = value(token);
        boolean isText = value.getType().isEmpty() || value.getType().matches("text|varchar|bpchar");
        return isText && value.hasText() ? Optional.of(value.getText()) : Optional.empty();
    }

    /** A string that was just consumed. A cast after it may make it an array or bytes, which DuckDB writes otherwise. */
    private String untyped(String text) {
        int type = in.peek(1).is("pg_catalog") ? 3 : 1;
        if (!in.peek(0).is("::")) return Lexer.quoteString(text);
        if (in.peek(type + 1).is("[")) return "[" + list(ArrayText.parse(text), SqlType.TEXT) + "]";
        return literal(text, in.peek(type).is("bytea") ? SqlType.BYTEA : SqlType.TEXT);
    }

    private String parameter(Token token) {
        SqlParameter value = value(token);
        String type = value.getType();
        if (request.getDescribeOnly())
            return type.isEmpty() ? "$" + token.text() : "CAST($" + token.text() + " AS " + parameterType(type) + ")";
        if (type.isEmpty()) return value.hasText() ? untyped(value.getText()) : "NULL";
        if (!value.hasText()) return "CAST(NULL AS " + duckType(type) + ")";
        SqlType element = element(type);
        if (SqlType.isArray(type))
            return "CAST([" + list(ArrayText.parse(value.getText()), element) + "] AS " + parameterType(type) + ")";
        String target = element == SqlType.NUMERIC ? decimalType(value.getText()) : parameterType(type);
        return "CAST(" + literal(value.getText(), element) + " AS " + target + ")";
    }

    private String parameterType(String type) {
        if (!CHARACTER_TYPES.contains(type)) return duckType(type);
        return TypeDialect.standIn(type.equals("bpchar") ? "char" : "varchar", 0) + (SqlType.isArray(type) ? "[]" : "");
    }

    /** The usual stand-in for {@code numeric}, unless the number does not fit it. */
    private static String decimalType(String text) {
        try {
            BigDecimal number = new BigDecimal(text.strip());
            long whole = Math.max(0, (long) number.precision() - number.scale());
            int scale = Math.max(0, number.scale());
            if (scale <= ResultType.BARE_NUMERIC_SCALE && whole <= DECIMAL_DIGITS_MAX - ResultType.BARE_NUMERIC_SCALE)
                return BARE_NUMERIC;
            return whole + scale <= DECIMAL_DIGITS_MAX ? "decimal(38," + scale + ")" : "double";
        } catch (NumberFormatException notFinite) {
            return "double";
        }
    }

    private SqlParameter value(Token token) {
        int number = token.text().length() > 5 ? 0 : Integer.parseInt(token.text());
        if (number >= 1 && number <= request.getParametersCount()) return request.getParameters(number - 1);
        if (number >= 1 && number <= PARAMETERS_MAX && request.getDescribeOnly())
            return SqlParameter.getDefaultInstance();
        throw new SqlFailure(SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + token.text())
                .at(in.position(token));
    }

    private static SqlType element(String type) {
        if (CHARACTER_TYPES.contains(type)) return SqlType.TEXT;
        return SqlType.elementOf(type)
                .orElseThrow(() -> new SqlFailure(SqlState.UNDEFINED_OBJECT, "type \"" + type + "\" does not exist"));
    }

    private static String list(List<@Nullable String> elements, SqlType type) {
        StringJoiner list = new StringJoiner(", ");
        for (String element : elements) list.add(element == null ? "NULL" : literal(element, type));
        return list.toString();
    }

    private static String literal(String text, SqlType type) {
        if (type != SqlType.BYTEA || !text.startsWith("\\x")) return Lexer.quoteString(text);
        return "unhex(" + Lexer.quoteString(text.substring(2)) + ")";
    }
}

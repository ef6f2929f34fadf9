package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.ErrorDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Gives a quoted value in UNION, INTERSECT or EXCEPT the type of the other side. DuckDB would turn the whole column into text. */
final class SetLiterals {
    private static final Pattern MAY_BE_NUMBER = Pattern.compile("(?i)[-+]?(nan|inf(inity)?|0[xob]\\w+|\\d[\\d_.]*)");
    private static final Pattern MAY_BE_OTHER_VALUE = Pattern.compile(
            "(?is)([-+@.\\[]|[pjt]t?-?|jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec|mon|tue|wed|thu|fri|sat|sun).*\\d.*|[{\\d].*|.*\\\\.*"
                    + "|(today|tomorrow|yesterday).*|now|epoch|allballs|[-+]?infinity|tru?|fa(ls?)?|y(es?)?|no?|on|off?");

    /** @param position of the column, from 1 */
    private record Untyped(List<ObjectNode> literals, ObjectNode otherBranch, int position, boolean hasJsonb) {}

    private final DuckSession duck;
    private final List<Untyped> pending = new ArrayList<>();

    SetLiterals(DuckSession duck) {
        this.duck = duck;
    }

    /** Notes the quoted values of a set operation. @param columns for each branch */
    @SuppressWarnings("ReferenceEquality") // an equal literal in a subquery is a text
    void add(List<ObjectNode> branches, List<List<Column>> columns) {
        int width = columns.stream().mapToInt(List::size).max().orElse(0);
        for (int i = 0; i < width; i++) {
            List<ObjectNode> literals = new ArrayList<>();
            List<ObjectNode> others = new ArrayList<>();
            boolean hasJsonb = false;
            for (int branch = 0; branch < branches.size(); branch++) {
                Column column = columns.get(branch).size() == width
                        ? columns.get(branch).get(i)
                        : Column.unknown("", "");
                hasJsonb |= column.jsonb().kind() == JsonbValues.Kind.ARRAY;
                int before = literals.size();
                for (JsonNode item : branches.get(branch).path("select_list"))
                    if (Trees.isString(item)
                            && column.jsonb().sources().stream().anyMatch(source -> source == item))
                        literals.add((ObjectNode) item);
                if (literals.size() == before && !column.representation().isText()) others.add(branches.get(branch));
            }
            if (!literals.isEmpty() && !others.isEmpty())
                pending.add(new Untyped(literals, others.get(0), i + 1, hasJsonb));
        }
    }

    /** Gives a quoted value in the first row of VALUES the type of a later cast. DuckDB does so only in the other rows. */
    static void castFirst(List<JsonNode> column) {
        if (!Trees.isString(column.get(0))) return;
        for (JsonNode other : column)
            if (other.at("/cast_type/type_info/expr/type_name")
                    .asText(other.at("/cast_type/id").asText())
                    .matches("(?i)boolean|date|interval|uuid|time.*")) {
                Trees.replace(
                        (ObjectNode) column.get(0), other.<ObjectNode>deepCopy().set("child", column.get(0)));
                return;
            }
    }

    /** Casts the values. The query's topics must have been replaced. @param parser translates a query in PostgreSQL's dialect */
    void apply(ObjectNode query, Function<String, ObjectNode> parser) {
        for (Untyped column : pending) {
            column.literals().removeIf(literal -> !Trees.isString(literal));
            if (column.literals().isEmpty()) continue;
            typeOf(query, column).ifPresent(type -> column.literals()
                    .forEach(literal -> cast(literal, column.hasJsonb() ? "JSONB[]" : type, parser)));
        }
    }

    /**
     * Returns the type of the other side. A branch that uses outer columns cannot be described alone. So the whole query is bound with
     * that column as an argument of {@code pi}, which takes none, and DuckDB's error names the type.
     */
    private Optional<String> typeOf(ObjectNode query, Untyped column) {
        ObjectNode branch = column.otherBranch();
        ObjectNode probe = duck.parse("SELECT pi(#" + column.position() + ") FROM (SELECT 1)");
        ObjectNode original =
                probe.withObject("/from_table/subquery/node").removeAll().setAll(branch);
        branch.removeAll().setAll(probe);
        try {
            duck.describe(duck.print(query));
            return Optional.empty();
        } catch (DuckSession.Failed failed) {
            return ErrorDialect.rejectedArguments(failed, "pi");
        } finally {
            branch.removeAll().setAll(original);
        }
    }

    private void cast(ObjectNode literal, String duckType, Function<String, ObjectNode> parser) {
        ResultType type = ResultType.of(duckType);
        String name =
                duckType.matches("JSONB?\\[]") ? duckType : duckType.startsWith("TIME WITH") ? "timetz" : type.name();
        if (name.equals(SqlType.TEXT.typeName())) return;
        String text = literal.at("/value/value").asText();
        boolean isNumber = type.element().isNumber() && !type.isArray();
        String value = QuotedLiterals.number(literal)
                .filter(number -> isNumber && !name.startsWith("float"))
                .map(BigDecimal::toPlainString)
                .orElse(Lexer.quoteString(text) + "::" + name);
        try {
            ObjectNode select = parser.apply("SELECT " + value);
            duck.value(duck.print(select));
            Trees.replace(literal, select.withObject("/select_list/0"));
        } catch (DuckSession.Failed | SqlFailure unreadable) {
            // A label such as 'total' among dates, which PostgreSQL refuses, makes the column a text.
            if ((isNumber ? MAY_BE_NUMBER : MAY_BE_OTHER_VALUE)
                    .matcher(text.strip())
                    .matches())
                throw new SqlFailure(
                                SqlState.FEATURE_NOT_SUPPORTED,
                                "a quoted value in UNION, INTERSECT or EXCEPT cannot be read as the type of the other side, "
                                        + duckType)
                        .withHint(
                                "Write the value as in '2026-01-31', true or ARRAY[1, 2], or cast the other side to text.");
        }
    }
}

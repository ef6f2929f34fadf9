package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.Catalog;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.Conditions.Comparison;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tells whose columns a query of the catalogue asks for, since finding a topic's columns takes reading its records. */
final class CatalogFilter implements Catalog.Filter {

    private final List<Comparison> comparisons;

    CatalogFilter(List<TableReference> tables) {
        List<TableReference> columns = named(tables, Set.of("pg_attribute", "columns"));
        List<TableReference> relations = named(tables, Set.of("pg_class"));
        if (columns.size() != 1) comparisons = List.of();
        else {
            comparisons = new java.util.ArrayList<>(Conditions.on(columns.get(0)));
            for (TableReference relation : relations)
                if (isJoined(columns.get(0), relation)) comparisons.addAll(Conditions.on(relation));
        }
    }

    private static List<TableReference> named(List<TableReference> tables, Set<String> names) {
        return tables.stream()
                .filter(table -> names.contains(table.name()) && Catalog.has(table.schema(), table.name()))
                .toList();
    }

    /** Whether an inner join of their query has the condition {@code attrelid = oid}. */
    @SuppressWarnings("ReferenceEquality") // equal queries at other places are other queries
    private static boolean isJoined(TableReference attributes, TableReference relation) {
        Set<List<String>> sides = Set.of(List.of(attributes.alias(), "attrelid"), List.of(relation.alias(), "oid"));
        return attributes.select() == relation.select()
                && Trees.all(
                                relation.select().path("from_table"),
                                join -> join.path("join_type").asText().equals("INNER"))
                        .stream()
                        .flatMap(join -> Trees.conjuncts(join.path("condition")).stream())
                        .filter(condition -> Trees.type(condition).equals("COMPARE_EQUAL"))
                        .anyMatch(equal -> sides.equals(Set.copyOf(
                                List.of(Trees.columnPath(equal.path("left")), Trees.columnPath(equal.path("right"))))));
    }

    @Override
    public boolean needsColumnsOf(String topic, long oid) {
        return comparisons.stream().allMatch(comparison -> switch (comparison.column()) {
            case "attrelid", "oid" -> allows(comparison, Long.toString(oid));
            case "relname", "table_name" -> allows(comparison, topic);
            default -> true;
        });
    }

    private static boolean allows(Comparison comparison, String value) {
        return comparison.values().stream().anyMatch(constant -> {
            Optional<String> text = Trees.literal(Trees.is(constant, "CAST") ? constant.path("child") : constant);
            if (text.isEmpty()) return true;
            if (comparison.operator().equals("LIKE")) return mayBeLike(value, text.get());
            return !comparison.operator().equals("=") || text.get().equals(value);
        });
    }

    /** Compares only up to the first percent sign. */
    private static boolean mayBeLike(String value, String pattern) {
        String start = pattern.replace("\\", "").replaceFirst("(?s)%.*", "");
        if (value.length() < start.length() || (value.length() > start.length() && !pattern.contains("%")))
            return false;
        for (int at = 0; at < start.length(); at++)
            if (start.charAt(at) != '_' && start.charAt(at) != value.charAt(at)) return false;
        return true;
    }
}

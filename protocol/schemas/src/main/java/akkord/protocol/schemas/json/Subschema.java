package akkord.protocol.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The constraints of one object of a schema, in the keywords of draft 2020-12 whatever its own draft. A {@code $ref} is a member of
 * {@code allOf}, so subschemas form a graph with cycles. {@link SubschemaReader} fills it; afterwards it does not change.
 */
final class Subschema {

    static final Subschema ANYTHING = new Subschema(null);
    static final Subschema NOTHING = new Subschema(null);

    /** In {@link #values} if the subschema's {@code type} accepts 1 but not 1.0, as {@code integer} does in draft 4. */
    static final String NO_WHOLE_DECIMALS = "noWholeDecimals";

    /** Keywords whose value is no schema, such as {@code minimum}. */
    final Map<String, JsonNode> values = new HashMap<>(4);

    /** Keywords with one schema or an array of them. */
    final Map<String, List<Subschema>> lists = new HashMap<>(4);

    /** Keywords with schemas by name, such as {@code properties}. */
    final Map<String, Map<String, Subschema>> maps = new HashMap<>(4);

    /** Null for {@link #ANYTHING} and {@link #NOTHING}. */
    final @Nullable Schema validator;

    Subschema(@Nullable Schema validator) {
        this.validator = validator;
    }

    @Nullable
    Subschema one(String keyword) {
        List<Subschema> list = list(keyword);
        return list.isEmpty() ? null : list.get(0);
    }

    List<Subschema> list(String keyword) {
        return lists.getOrDefault(keyword, List.of());
    }

    Map<String, Subschema> map(String keyword) {
        return maps.getOrDefault(keyword, Map.of());
    }

    /** The subschemas that apply to the same value as this one. */
    List<Subschema> inPlace() {
        List<Subschema> all = new ArrayList<>(map("dependentSchemas").values());
        for (String keyword : List.of("allOf", "anyOf", "oneOf", "not", "if", "then", "else"))
            all.addAll(list(keyword));
        return all;
    }

    /** Skips objects that only refer to another. */
    Subschema target() {
        boolean onlyRefers = values.isEmpty()
                && maps.isEmpty()
                && lists.size() == 1
                && list("allOf").size() == 1;
        if (onlyRefers) return list("allOf").get(0).target();
        return this != NOTHING && values.isEmpty() && maps.isEmpty() && lists.isEmpty() ? ANYTHING : this;
    }
}

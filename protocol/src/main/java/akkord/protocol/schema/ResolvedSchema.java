package akkord.protocol.schema;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A registered schema with all the schemas that it references. Thread-safe. */
public final class ResolvedSchema {

    private final int id;
    private final UUID guid;
    private final SchemaType type;
    private final String text;
    private final List<SchemaReference> references;
    private final Map<String, ResolvedSchema> dependencies;
    private final Map<Class<?>, Object> derived = new ConcurrentHashMap<>(2);

    /** @param dependencies the schema of each of {@code references}, by the reference's name */
    public ResolvedSchema(
            int id,
            UUID guid,
            SchemaType type,
            String text,
            List<SchemaReference> references,
            Map<String, ResolvedSchema> dependencies) {
        this.id = id;
        this.guid = guid;
        this.type = type;
        this.text = text;
        this.references = List.copyOf(references);
        this.dependencies = Collections.unmodifiableMap(new LinkedHashMap<>(dependencies));
    }

    public int id() {
        return id;
    }

    public UUID guid() {
        return guid;
    }

    public SchemaType type() {
        return type;
    }

    /** In canonical form. */
    public String text() {
        return text;
    }

    public List<SchemaReference> references() {
        return references;
    }

    /** The directly referenced schemas by the reference's name, in the order of {@link #references}. There are no cycles. */
    public Map<String, ResolvedSchema> dependencies() {
        return dependencies;
    }

    /** The texts of all direct and indirect references, by the reference's name. */
    public Map<String, String> referencedTexts() {
        return textsOf(dependencies);
    }

    /**
     * The texts of these schemas and of all that they reference, by the reference's name. If a name stands for different schemas, the
     * nearest reference wins, so a schema can replace an indirect reference with a newer version.
     */
    public static Map<String, String> textsOf(Map<String, ResolvedSchema> dependencies) {
        Map<String, String> texts = new LinkedHashMap<>();
        Queue<Map.Entry<String, ResolvedSchema>> next = new ArrayDeque<>(dependencies.entrySet());
        while (!next.isEmpty()) {
            Map.Entry<String, ResolvedSchema> dependency = next.remove();
            if (texts.putIfAbsent(dependency.getKey(), dependency.getValue().text) == null)
                next.addAll(dependency.getValue().dependencies.entrySet());
        }
        return texts;
    }

    /**
     * A value computed from this schema, such as its parsed form. It is computed on first use, on the caller's thread, and leaves
     * the node's cache together with the schema. Concurrent first uses may each compute it.
     */
    public <T> T derived(Class<T> kind, Function<ResolvedSchema, T> compute) {
        Object known = derived.get(kind);
        if (known != null) return kind.cast(known);
        T computed = compute.apply(this);
        Object first = derived.putIfAbsent(kind, computed);
        return first == null ? computed : kind.cast(first);
    }
}

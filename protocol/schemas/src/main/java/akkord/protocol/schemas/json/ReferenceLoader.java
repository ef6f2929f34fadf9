package akkord.protocol.schemas.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schema.ParsedSize;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.SchemaLimits;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Resolves {@code $ref} among a schema's references and the meta-schemas in the library's jar. It opens no URL and no file. */
final class ReferenceLoader extends SchemaLoader {

    /** The base of a schema without {@code $id}. */
    static final String BASE = "schema://registry/";

    /** A reference is parsed again for each URI that leads to it, and a relative {@code $ref} can make new URIs for ever. */
    private static final int URIS_PER_REFERENCE_MAX = 8;

    private static final Pattern META_SCHEMA =
            Pattern.compile("https?://json-schema\\.org/draft[-/][0-9-]+/(schema|meta/[a-z-]+)#?");

    private final Map<String, String> references;
    private final Map<String, String> namesById = new HashMap<>();
    private final Map<String, Integer> loads = new HashMap<>();
    private long parsedBytes;

    ReferenceLoader(Map<String, String> references, SchemaLimits limits) {
        super(List.of(), List.of());
        this.references = new TreeMap<>(references);
        this.references.forEach((name, text) -> {
            try {
                JsonNode document = JsonCompiler.document(text, limits);
                String id = document.path("$id").asText(document.path("id").asText());
                namesById.putIfAbsent(withoutFragment(id), name);
            } catch (InvalidSchemaException invalid) {
                throw new InvalidSchemaException("In the reference " + name + ": " + invalid.getMessage());
            }
        });
    }

    @Override
    public synchronized InputStreamSource getSchemaResource(AbsoluteIri iri) {
        String uri = String.valueOf(iri);
        String name = nameOf(withoutFragment(uri));
        String text = name == null ? null : references.get(name);
        if (text == null) {
            if (META_SCHEMA.matcher(uri).matches()) return super.getSchemaResource(iri);
            throw new InvalidSchemaException("The $ref \"" + uri.replace(BASE, "") + "\" is not among the schema's"
                    + " references. Register that schema and reference it by this name; no URL or file is read.");
        }
        if (loads.merge(String.valueOf(name), 1, Integer::sum) > URIS_PER_REFERENCE_MAX)
            throw new InvalidSchemaException("The reference " + name + " is circular, or is reached by more than "
                    + URIS_PER_REFERENCE_MAX + " different URIs.");
        parsedBytes += ParsedSize.of(SchemaType.JSON, text);
        SchemaLimits.checkParsedSize(parsedBytes);
        return () -> new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    /** The reference of this name or {@code $id}; otherwise the longest name that is a relative form of the URI. */
    private @Nullable String nameOf(String uri) {
        String longest = null;
        for (String name : references.keySet()) {
            if (withoutFragment(name).equals(uri)) return name;
            String relative = withoutFragment(name).replaceFirst("^(\\.{0,2}/)++", "");
            if (uri.endsWith("/" + relative) && (longest == null || name.length() > longest.length())) longest = name;
        }
        return namesById.getOrDefault(uri, longest);
    }

    private static String withoutFragment(String uri) {
        int fragment = uri.indexOf('#');
        return fragment < 0 ? uri : uri.substring(0, fragment);
    }
}

package akkord.protocol.engine.duckdb;

import akkord.protocol.sql.ArrayText;
import akkord.protocol.sql.Tokens;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the values of one DuckDB type in PostgreSQL's notations. A value comes as the JSON of the macro {@code pg_parts}, in which
 * {@code json} values, floating-point numbers and times are strings.
 */
sealed interface Notation {

    /** By a time zone, a space and DuckDB's name of a type. */
    LoadingCache<String, Notation> RECENT = CacheBuilder.newBuilder()
            .maximumWeight(1 << 20)
            .<String, Notation>weigher((key, notation) -> key.length())
            .build(CacheLoader.from(
                    key -> parse(new Tokens(key.substring(key.indexOf(' '))), key.substring(0, key.indexOf(' ')))));

    /** Returns the result of a cast to text. */
    String text(String value);

    /** Returns the result of {@code to_json}. */
    String json(String value);

    /** Returns a text that DuckDB can cast to this type, with each {@code jsonb} value in the given form. */
    String converted(String value, Jsonb form);

    static Notation of(String zoneAndType) {
        return RECENT.getUnchecked(zoneAndType);
    }

    private static Notation parse(Tokens in, String zone) {
        Notation type;
        boolean hasNames = in.accept("struct", "(");
        if (hasNames || in.accept("tuple", "(") || in.accept("tuple")) {
            List<Notation> fields = new ArrayList<>();
            while (!in.atEnd() && !in.accept(")")) {
                if (hasNames) in.next();
                fields.add(parse(in, zone));
                if (!in.peek(0).is(")")) in.expect(",");
            }
            type = new Row(fields, hasNames);
        } else {
            StringJoiner words = new StringJoiner(" ");
            while (in.peek(0).isName()) words.add(in.next().text());
            int scale = words.toString().equals("DECIMAL")
                    ? Integer.parseInt(in.peek(3).text())
                    : 0;
            // The scale of a bare numeric, or of a product of them, is not the user's choice.
            boolean trimsZeros = in.peek(1).text().equals("38") && scale % ResultType.BARE_NUMERIC_SCALE == 0;
            if (in.accept("(")) while (!in.atEnd() && !in.accept(")")) in.next();
            type = new Scalar(
                    new ResultType(ResultType.of(words + "(38,0)").element(), false, trimsZeros), scale, zone);
        }
        while (in.accept("[")) {
            in.take(in.peek(0).is("]") ? 1 : 2);
            type = new Array(type);
        }
        return type;
    }

    private static String jsonOf(Notation type, JsonText.Member part) {
        return part.isNull() ? "null" : type.json(part.json());
    }

    private static String literalOf(Notation type, JsonText.Member part, Jsonb form) {
        if (part.isNull()) return "NULL";
        String text = type.converted(part.json(), form);
        return type instanceof Scalar ? literal(text) : text;
    }

    private static String literal(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    record Scalar(ResultType type, int scale, String zone) implements Notation {
        private static final Pattern BYTE = Pattern.compile("\\\\x(..)|.");
        private static final Pattern TIME_START = Pattern.compile(" (?=\\d)");
        private static final Pattern WHOLE_HOURS = Pattern.compile("T.*[-+]\\d\\d(?!:)");

        @Override
        public String text(String value) {
            String cast = String.valueOf(JsonText.unquoted(value));
            return type.text(
                    switch (type.element()) {
                        case NUMERIC ->
                            new BigDecimal(cast)
                                    .setScale(scale, RoundingMode.HALF_UP)
                                    .toPlainString();
                        case TIMESTAMPTZ -> TimeText.withExactOffset(cast, zone);
                        case BYTEA ->
                            "\\x"
                                    + BYTE.matcher(cast)
                                            .replaceAll(each -> HexFormat.of().toHexDigits((byte)
                                                    (each.group(1) == null
                                                            ? each.group().charAt(0)
                                                            : HexFormat.fromHexDigits(each.group(1)))));
                        default -> cast;
                    });
        }

        @Override
        public String json(String value) {
            String text = text(value);
            return switch (type.element()) {
                case BOOL -> value;
                case JSON, INT2, INT4, INT8, NUMERIC -> text;
                case FLOAT4, FLOAT8 -> text.equals("NaN") || text.endsWith("Infinity") ? JsonText.quoted(text) : text;
                case TIMESTAMP, TIMESTAMPTZ ->
                    JsonText.quoted(WHOLE_HOURS
                            .matcher(TIME_START.matcher(text).replaceFirst("T"))
                            .replaceFirst("$0:00"));
                default -> JsonText.quoted(text);
            };
        }

        @Override
        public String converted(String value, Jsonb form) {
            String cast = String.valueOf(JsonText.unquoted(value));
            return switch (type.element()) {
                case JSON -> form.of(cast);
                case TIMESTAMPTZ -> TimeText.withExactOffset(cast, zone);
                default -> cast;
            };
        }
    }

    record Array(Notation element) implements Notation {
        @Override
        public String text(String value) {
            List<@Nullable String> texts = new ArrayList<>();
            for (JsonText.Member part : JsonText.members(value))
                texts.add(part.isNull() ? null : element.text(part.json()));
            if (element instanceof Array && texts.stream().allMatch(text -> text == null || text.equals("{}")))
                return "{}";
            return element instanceof Array
                    ? texts.stream()
                            .map(text -> text == null ? "NULL" : text)
                            .collect(Collectors.joining(",", "{", "}"))
                    : ArrayText.format(texts);
        }

        @Override
        public String json(String value) {
            return JsonText.members(value).stream()
                    .map(part -> jsonOf(element, part))
                    .collect(Collectors.joining(",", "[", "]"));
        }

        @Override
        public String converted(String value, Jsonb form) {
            return JsonText.members(value).stream()
                    .map(part -> literalOf(element, part, form))
                    .collect(Collectors.joining(",", "[", "]"));
        }
    }

    record Row(List<Notation> fields, boolean hasNames) implements Notation {
        private static final Pattern NEEDS_QUOTES = Pattern.compile("[(),\"\\\\\\s]|^$");

        @Override
        public String text(String value) {
            List<JsonText.Member> parts = JsonText.members(value);
            StringJoiner row = new StringJoiner(",", "(", ")");
            for (int i = 0; i < parts.size(); i++)
                row.add(
                        parts.get(i).isNull()
                                ? ""
                                : quoted(fields.get(i).text(parts.get(i).json())));
            return row.toString();
        }

        private static String quoted(String field) {
            return NEEDS_QUOTES.matcher(field).find()
                    ? '"' + field.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
                    : field;
        }

        @Override
        public String json(String value) {
            List<JsonText.Member> parts = JsonText.members(value);
            StringJoiner row = new StringJoiner(",", "{", "}");
            for (int i = 0; i < parts.size(); i++)
                row.add(JsonText.quoted(hasNames ? parts.get(i).key() : "f" + (i + 1)) + ":"
                        + jsonOf(fields.get(i), parts.get(i)));
            return row.toString();
        }

        @Override
        public String converted(String value, Jsonb form) {
            List<JsonText.Member> parts = JsonText.members(value);
            StringJoiner row = new StringJoiner(",", "(", ")");
            for (int i = 0; i < parts.size(); i++) row.add(literalOf(fields.get(i), parts.get(i), form));
            return row.toString();
        }
    }
}

package akkord.protocol.door.postgres.wire;

import akkord.protocol.sql.ArrayText;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the arrays and rows of a result from their text form to their binary form. */
final class BinaryNested {
    private static final Pattern DOUBLED = Pattern.compile("([\"\\\\])\\1");

    private BinaryNested() {}

    /** @param type has a pair of brackets for each dimension */
    static void writeArray(String type, String text, ByteBuf out) {
        List<Integer> lengths = new ArrayList<>();
        List<@Nullable String> elements = new ArrayList<>(List.of(text));
        while (SqlType.isArray(type)) {
            type = type.substring(0, type.length() - SqlType.ARRAY.length());
            List<@Nullable String> inner = new ArrayList<>();
            int length = -1;
            for (String array : elements) {
                if (array == null || array.equals("NULL")) throw ragged();
                int before = inner.size();
                if (!SqlType.isArray(type)) inner.addAll(ArrayText.parse(array));
                else if (!array.equals("{}")) inner.addAll(split(array));
                if (length >= 0 && length != inner.size() - before) throw ragged();
                length = inner.size() - before;
            }
            lengths.add(length);
            elements = inner;
        }
        if (elements.isEmpty()) lengths.clear();
        out.writeInt(lengths.size()).writeInt(elements.contains(null) ? 1 : 0).writeInt(TypeOids.oid(type));
        for (int length : lengths) out.writeInt(length).writeInt(1);
        for (String element : elements) writeWithLength(type, element, out);
    }

    /** @param type such as {@code record(int4,text)} */
    static void writeRow(String type, String text, ByteBuf out) {
        List<String> types = type.endsWith("()") ? List.of() : split(type.substring(type.indexOf('(')));
        List<String> fields = split(text);
        out.writeInt(types.size());
        for (int i = 0; i < types.size(); i++)
            writeWithLength(types.get(i), unquoted(fields.get(i)), out.writeInt(TypeOids.oid(types.get(i))));
    }

    private static @Nullable String unquoted(String field) {
        if (field.isEmpty()) return null;
        return field.startsWith("\"")
                ? DOUBLED.matcher(field.substring(1, field.length() - 1)).replaceAll("$1")
                : field;
    }

    private static void writeWithLength(String type, @Nullable String text, ByteBuf out) {
        int start = out.writeInt(-1).writerIndex();
        if (text == null) return;
        BinaryValues.write(type, text, out);
        out.setInt(start - Integer.BYTES, out.writerIndex() - start);
    }

    /** Splits a list in parentheses or braces at the commas that are outside quotes and inner lists. */
    private static List<String> split(String list) {
        List<String> parts = new ArrayList<>();
        int end = list.length() - 1;
        int start = 1;
        int depth = 0;
        boolean inQuotes = false;
        for (int at = 1; at < end; at++) {
            char next = list.charAt(at);
            if (next == '\\') at++;
            else if (next == '"') inQuotes = !inQuotes;
            else if (inQuotes) continue;
            else if (next == list.charAt(0)) depth++;
            else if (next == list.charAt(end)) depth--;
            else if (next == ',' && depth == 0) {
                parts.add(list.substring(start, at));
                start = at + 1;
            }
        }
        parts.add(list.substring(start, end));
        return parts;
    }

    private static SqlFailure ragged() {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "an array whose inner arrays differ in length has no binary format")
                .withHint("Write to_json(array).");
    }
}

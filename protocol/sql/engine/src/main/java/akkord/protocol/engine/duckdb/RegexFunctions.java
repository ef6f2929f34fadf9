package akkord.protocol.engine.duckdb;

import akkord.protocol.engine.regex.Regex;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's functions of regular expressions. Their {@code arguments} are a JSON array of the pattern, the flags and any replacement. */
final class RegexFunctions {
    private static final Cache<List<String>, Regex> COMPILED =
            CacheBuilder.newBuilder().maximumSize(256).softValues().build();

    private RegexFunctions() {}

    /** Returns the pattern for RE2, which also gets those that have no meaning in PostgreSQL. */
    static String re2(String pattern, String flags) {
        try {
            return compile(pattern, flags).re2();
        } catch (Regex.Invalid invalid) {
            return flags.isEmpty() ? pattern : "(?" + flags + ")" + pattern;
        }
    }

    static String similar(String pattern) {
        return re2(Regex.ofSimilar(pattern), "");
    }

    static @Nullable String replace(String text, String arguments) {
        JsonNode call = Trees.read(arguments);
        Regex regex = compile(call);
        if (regex == null) return null;
        String replacement = call.path(2).asText();
        StringBuilder result = new StringBuilder();
        int[] copied = {0};
        regex.forEachMatch(text, match -> {
            result.append(text, copied[0], match.start());
            if (replacement.contains("\\")) appendReplacement(result, replacement, regex.groups(text, match));
            else result.append(replacement);
            copied[0] = match.end();
        });
        return result.append(text, copied[0], text.length()).toString();
    }

    private static void appendReplacement(StringBuilder result, String replacement, List<@Nullable String> groups) {
        for (int at = 0; at < replacement.length(); at++) {
            boolean isEscape = replacement.charAt(at) == '\\' && at + 1 < replacement.length();
            int group = isEscape ? "&123456789".indexOf(replacement.charAt(at + 1)) : -1;
            if (group < 0) result.append(replacement.charAt(at));
            else if (group < groups.size() && groups.get(group) != null) result.append(groups.get(group));
            if (group >= 0 || replacement.startsWith("\\\\", at)) at++;
        }
    }

    /** Returns a JSON array of the parts. */
    static @Nullable String split(String text, String arguments) {
        Regex regex = compile(Trees.read(arguments));
        if (regex == null) return null;
        ArrayNode parts = Trees.object().arrayNode();
        int[] copied = {0};
        regex.forEachMatch(text, match -> {
            // PostgreSQL ignores an empty match at either end, and directly after another match.
            if (match.start() == text.length() || match.end() == copied[0]) return;
            parts.add(text.substring(copied[0], match.start()));
            copied[0] = match.end();
        });
        return Trees.write(parts.add(text.substring(copied[0])));
    }

    /** Returns a JSON array that has an array for each match: of its groups, or without groups of its text. */
    static @Nullable String matches(String text, String arguments) {
        Regex regex = compile(Trees.read(arguments));
        if (regex == null) return null;
        ArrayNode matches = Trees.object().arrayNode();
        regex.forEachMatch(text, match -> {
            List<@Nullable String> groups = regex.groups(text, match);
            ArrayNode texts = matches.addArray();
            for (int i = groups.size() == 1 ? 0 : 1; i < groups.size(); i++) texts.add(groups.get(i));
        });
        return Trees.write(matches);
    }

    /** Returns null if an argument is NULL. */
    private static @Nullable Regex compile(JsonNode call) {
        for (JsonNode argument : call) if (argument.isNull()) return null;
        return compile(call.path(0).asText(), call.path(1).asText());
    }

    private static Regex compile(String pattern, String flags) {
        return COMPILED.asMap().computeIfAbsent(List.of(pattern, flags), key -> new Regex(pattern, flags));
    }
}

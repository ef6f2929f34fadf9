package akkord.protocol.services.fanout.core;

import java.util.ArrayList;
import java.util.List;

/**
 * How a protocol writes names and filters. A wildcard counts only as a whole level.
 *
 * @param one the wildcard for exactly one level
 * @param many the wildcard for any number of levels, including none
 * @param hidesDollarNames a filter that begins with a wildcard matches no name that begins with {@code $} (MQTT 4.7.2)
 */
public record FilterSyntax(char separator, String one, String many, boolean hidesDollarNames) {

    public static final FilterSyntax MQTT = new FilterSyntax('/', "+", "#", true);

    /** The routing keys of AMQP 0-9-1, and STOMP's topics. */
    public static final FilterSyntax AMQP = new FilterSyntax('.', "*", "#", false);

    /** Keeps empty levels, so the result is never empty. */
    public List<String> levels(String text) {
        List<String> levels = new ArrayList<>();
        int from = 0;
        for (int end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, from)) {
            levels.add(text.substring(from, end));
            from = end + 1;
        }
        levels.add(text.substring(from));
        return levels;
    }

    /** Builds a trie for each call. To match many names, keep a {@link FilterTrie}. */
    public boolean matches(String filter, String name) {
        FilterTrie<String> trie = new FilterTrie<>(this);
        trie.add(filter, filter);
        return trie.matchesAny(name);
    }
}

package akkord.protocol.door.stomp.destination;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Predicate;

/** Matches routing keys, whose words are separated by dots. In a pattern, {@code *} is one word and {@code #} is any number of words. */
public final class KeyPattern implements Predicate<ByteString> {

    private static final ByteString ONE = ByteString.copyFromUtf8("*");
    private static final ByteString ANY = ByteString.copyFromUtf8("#");

    private final ByteString text;
    /** Empty if the pattern has no wildcard. */
    private final List<ByteString> words;

    private KeyPattern(String text, List<ByteString> words) {
        this.text = ByteString.copyFromUtf8(text);
        this.words = words;
    }

    public static KeyPattern exact(String key) {
        return new KeyPattern(key, List.of());
    }

    public static KeyPattern parse(String pattern) {
        List<ByteString> words =
                Splitter.on('.').splitToStream(pattern).map(ByteString::copyFromUtf8).toList();
        return words.contains(ONE) || words.contains(ANY) ? new KeyPattern(pattern, words) : exact(pattern);
    }

    /** After a mismatch it returns only to the last {@code #}, so the time is at most the product of the two lengths. */
    @Override
    public boolean test(ByteString key) {
        if (words.isEmpty()) return text.equals(key);
        int word = 0;
        int at = key.isEmpty() ? 1 : 0;
        int wordAfterAny = -1;
        int atOfAny = 0;
        while (at <= key.size()) {
            int end = endOfWord(key, at);
            if (word < words.size() && words.get(word).equals(ANY)) {
                wordAfterAny = ++word;
                atOfAny = at;
            } else if (word < words.size() && matches(words.get(word), key, at, end)) {
                word++;
                at = end + 1;
            } else if (wordAfterAny >= 0) {
                word = wordAfterAny;
                atOfAny = endOfWord(key, atOfAny) + 1;
                at = atOfAny;
            } else return false;
        }
        while (word < words.size() && words.get(word).equals(ANY)) word++;
        return word == words.size();
    }

    private static boolean matches(ByteString word, ByteString key, int from, int to) {
        if (word.equals(ONE)) return true;
        if (word.size() != to - from) return false;
        for (int index = 0; index < word.size(); index++) if (word.byteAt(index) != key.byteAt(from + index)) return false;
        return true;
    }

    private static int endOfWord(ByteString key, int from) {
        int end = from;
        while (end < key.size() && key.byteAt(end) != '.') end++;
        return end;
    }
}

package akkord.protocol.door.stomp.frame;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;

/** The versions of STOMP, and how each escapes the names and values of headers. */
public enum Version {
    /** Has no escapes. CONNECT and CONNECTED follow this version's rules in all versions. */
    V1_0("1.0", "", ""),
    V1_1("1.1", "\n:\\", "nc\\"),
    V1_2("1.2", "\n:\\\r", "nc\\r");

    public static final String ALL = "1.0,1.1,1.2";

    private final String number;
    private final String special;
    /** The letter after the backslash for each character of {@link #special}. */
    private final String letters;

    Version(String number, String special, String letters) {
        this.number = number;
        this.special = special;
        this.letters = letters;
    }

    /** The newest version in an {@code accept-version} header. */
    public static Optional<Version> newestOf(String accepted) {
        List<String> numbers = Splitter.on(',').trimResults().splitToList(accepted);
        return List.of(V1_2, V1_1, V1_0).stream()
                .filter(version -> numbers.contains(version.number))
                .findFirst();
    }

    public String number() {
        return number;
    }

    /** 1.0 cannot express a line break, so it gets the escape of later versions: the break would end the header. */
    String escapeValue(String text) {
        if (this == V1_0) return text.replace("\n", "\\n");
        int first = 0;
        while (first < text.length() && !mayNeedEscape(text.charAt(first))) first++;
        if (first == text.length()) return text;
        StringBuilder escaped = new StringBuilder(text.length() + 8).append(text, 0, first);
        for (int at = first; at < text.length(); at++) {
            int index = special.indexOf(text.charAt(at));
            if (index < 0) escaped.append(text.charAt(at));
            else escaped.append('\\').append(letters.charAt(index));
        }
        return escaped.toString();
    }

    private static boolean mayNeedEscape(char next) {
        return next <= '\r' || next == ':' || next == '\\';
    }

    String escapeName(String text) {
        return this == V1_0 ? escapeValue(text).replace(":", "\\c") : escapeValue(text);
    }

    /** @throws StompException for an escape that this version does not define */
    String unescape(String text) {
        if (this == V1_0 || text.indexOf('\\') < 0) return text;
        StringBuilder plain = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next != '\\') {
                plain.append(next);
                continue;
            }
            int index = ++at < text.length() ? letters.indexOf(text.charAt(at)) : -1;
            if (index < 0)
                throw StompException.invalid(
                        "a header has an escape that STOMP " + number + " does not define; write a backslash twice");
            plain.append(special.charAt(index));
        }
        return plain.toString();
    }
}

package akkord.protocol.sql;

import java.util.Locale;

/**
 * A token of PostgreSQL's lexical rules.
 *
 * @param text as written, but without quotes and escapes
 * @param start the index of its first char in the statement
 * @param end the index after its last char
 */
public record Token(Kind kind, String text, int start, int end) {

    public enum Kind {
        /** A keyword or an identifier without quotes. */
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        /** Its text is the number after the dollar sign. */
        PARAMETER,
        /** An operator or a punctuation mark. */
        SYMBOL,
        /** A string, name or comment that is not closed. It is the last token. */
        UNCLOSED,
        /** Stands for the tokens beyond the last. */
        END
    }

    /** Whether it is this keyword, in any case, or this symbol. */
    public boolean is(String wordOrSymbol) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equalsIgnoreCase(wordOrSymbol);
    }

    public boolean isAny(String... wordsOrSymbols) {
        for (String one : wordsOrSymbols) if (is(one)) return true;
        return false;
    }

    public boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    /** The identifier that it denotes: in lower case unless it is quoted. */
    public String name() {
        return kind == Kind.WORD ? text.toLowerCase(Locale.ROOT) : text;
    }
}

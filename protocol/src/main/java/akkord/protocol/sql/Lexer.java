package akkord.protocol.sql;

import akkord.protocol.sql.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/** Splits SQL text into tokens, as section 4.1 of PostgreSQL's manual describes. Comments are dropped. Never throws. */
public final class Lexer {

    private static final String OPERATOR_CHARS = "+-*/<>=~!@#%^&|`?";

    /** An operator may end in + or - only if it has one of these. */
    private static final String RARE_OPERATOR_CHARS = "~!@#%^&|`?";

    private final String sql;
    private final List<Token> tokens = new ArrayList<>();
    private int at;

    /** One of the statements in a text. @param start the index of its first char in that text */
    public record Statement(String text, int start) {}

    private Lexer(String sql) {
        this.sql = sql;
    }

    public static List<Token> tokens(String sql) {
        Lexer lexer = new Lexer(sql);
        while (lexer.at < sql.length()) lexer.next();
        return lexer.tokens;
    }

    /** The statements between semicolons, without the empty ones. */
    public static List<Statement> statements(String sql) {
        List<Statement> statements = new ArrayList<>();
        int start = -1;
        int end = -1;
        for (Token token : tokens(sql)) {
            if (!token.is(";")) {
                if (start < 0) start = token.start();
                end = token.end();
            } else if (start >= 0) {
                statements.add(new Statement(sql.substring(start, end), start));
                start = -1;
            }
        }
        if (start >= 0) statements.add(new Statement(sql.substring(start, end), start));
        return statements;
    }

    public static String quoteString(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    public static String quoteName(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    private void next() {
        int start = at;
        char first = sql.charAt(at);
        if (first <= ' ' || Character.isSpaceChar(first)) at++;
        else if (sql.startsWith("--", at)) while (at < sql.length() && peek(0) != '\n' && peek(0) != '\r') at++;
        else if (sql.startsWith("/*", at)) comment();
        else if (first == '\'') quoted(Kind.STRING, start, false);
        else if (first == '"') quoted(Kind.QUOTED_NAME, start, false);
        else if ((first == 'e' || first == 'E') && peek(1) == '\'') quoted(Kind.STRING, at++, true);
        else if (isDigit(first) || (first == '.' && isDigit(peek(1)))) number();
        else if (first == '$') dollar();
        else if (isLetter(first)) word();
        else symbol();
    }

    private void comment() {
        int start = at;
        int depth = 0;
        do {
            if (at >= sql.length()) {
                unclosed(start);
                return;
            }
            int step = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
            depth += step;
            at += step == 0 ? 1 : 2;
        } while (depth > 0);
    }

    private void quoted(Kind kind, int start, boolean hasEscapes) {
        char quote = sql.charAt(at++);
        StringBuilder text = new StringBuilder();
        while (at < sql.length()) {
            char next = sql.charAt(at++);
            if (next == '\\' && hasEscapes && at < sql.length()) escape(text);
            else if (next != quote) text.append(next);
            else if (peek(0) == quote) text.append(sql.charAt(at++));
            else {
                tokens.add(new Token(kind, text.toString(), start, at));
                return;
            }
        }
        unclosed(start);
    }

    private void escape(StringBuilder text) {
        if (Character.digit(peek(0), 8) >= 0) {
            codePoint(text, 8, 3);
            return;
        }
        char letter = sql.charAt(at++);
        int hexDigits = letter == 'x' ? 2 : letter == 'u' ? 4 : letter == 'U' ? 8 : 0;
        int control = "bfnrt".indexOf(letter);
        if (hexDigits > 0 && Character.digit(peek(0), 16) >= 0) codePoint(text, 16, hexDigits);
        else text.append(control >= 0 ? "\b\f\n\r\t".charAt(control) : letter);
    }

    private void codePoint(StringBuilder text, int radix, int digitsMax) {
        int value = 0;
        for (int digits = 0; digits < digitsMax && Character.digit(peek(0), radix) >= 0; digits++)
            value = value * radix + Character.digit(sql.charAt(at++), radix);
        text.appendCodePoint(Character.isValidCodePoint(value) ? value : 0xFFFD);
    }

    private void number() {
        int start = at;
        digits();
        if (peek(0) == '.') {
            at++;
            digits();
        }
        int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
        if ((peek(0) == 'e' || peek(0) == 'E') && isDigit(peek(1 + sign))) {
            at += 1 + sign;
            digits();
        }
        add(Kind.NUMBER, start);
    }

    private void digits() {
        while (isDigit(peek(0)) || (peek(0) == '_' && isDigit(peek(1)))) at++;
    }

    private void dollar() {
        int start = at++;
        if (isDigit(peek(0))) {
            while (isDigit(peek(0))) at++;
            tokens.add(new Token(Kind.PARAMETER, sql.substring(start + 1, at), start, at));
            return;
        }
        int tagLength = 0;
        while (isLetter(peek(tagLength)) || isDigit(peek(tagLength))) tagLength++;
        if (peek(tagLength) != '$') {
            add(Kind.SYMBOL, start);
            return;
        }
        int content = at + tagLength + 1;
        String tag = sql.substring(start, content);
        int close = sql.indexOf(tag, content);
        if (close < 0) {
            unclosed(start);
            return;
        }
        at = close + tag.length();
        tokens.add(new Token(Kind.STRING, sql.substring(content, close), start, at));
    }

    private void word() {
        int start = at;
        while (isLetter(peek(0)) || isDigit(peek(0)) || peek(0) == '$') at++;
        add(Kind.WORD, start);
    }

    private void symbol() {
        int start = at;
        boolean isRare = false;
        while (OPERATOR_CHARS.indexOf(peek(0)) >= 0 && !sql.startsWith("--", at) && !sql.startsWith("/*", at))
            isRare |= RARE_OPERATOR_CHARS.indexOf(sql.charAt(at++)) >= 0;
        if (at == start) at += sql.startsWith("::", at) || sql.startsWith(":=", at) ? 2 : 1;
        int end = at;
        while (!isRare && at > start + 1 && (peek(-1) == '+' || peek(-1) == '-')) at--;
        add(Kind.SYMBOL, start);
        while (at < end) add(Kind.SYMBOL, at++);
    }

    private void add(Kind kind, int start) {
        tokens.add(new Token(kind, sql.substring(start, at), start, at));
    }

    private void unclosed(int start) {
        at = sql.length();
        add(Kind.UNCLOSED, start);
    }

    private char peek(int ahead) {
        return at + ahead < sql.length() ? sql.charAt(at + ahead) : '\0';
    }

    private static boolean isDigit(char one) {
        return one >= '0' && one <= '9';
    }

    private static boolean isLetter(char one) {
        return (one >= 'a' && one <= 'z')
                || (one >= 'A' && one <= 'Z')
                || one == '_'
                || (one >= 0x80 && !Character.isSpaceChar(one));
    }
}

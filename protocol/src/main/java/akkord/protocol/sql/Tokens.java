package akkord.protocol.sql;

import akkord.protocol.sql.Token.Kind;
import java.util.List;

/** A cursor over the tokens of one statement, for the statements that Akkord parses itself. */
public final class Tokens {

    private static final int SHOWN_CHARS_MAX = 40;

    private final String sql;
    private final List<Token> tokens;
    private int at;

    /** Semicolons at the end are dropped. */
    public Tokens(String sql) {
        this.sql = sql;
        List<Token> all = Lexer.tokens(sql);
        int end = all.size();
        while (end > 0 && all.get(end - 1).is(";")) end--;
        tokens = all.subList(0, end);
    }

    public String sql() {
        return sql;
    }

    /** A token of the kind END if there is none so far ahead, or with a negative number so far behind. */
    public Token peek(int ahead) {
        int index = at + ahead;
        return index >= 0 && index < tokens.size() ? tokens.get(index) : new Token(Kind.END, "", end(), end());
    }

    public Token next() {
        Token next = peek(0);
        if (!atEnd()) at++;
        return next;
    }

    public boolean atEnd() {
        return at >= tokens.size();
    }

    /** Consumes these keywords or symbols if they all come next. */
    public boolean accept(String... sequence) {
        for (int ahead = 0; ahead < sequence.length; ahead++) if (!peek(ahead).is(sequence[ahead])) return false;
        at += sequence.length;
        return true;
    }

    public void expect(String... sequence) {
        for (String one : sequence) if (!accept(one)) throw syntaxError(peek(0));
    }

    public void expectEnd() {
        if (!atEnd()) throw syntaxError(peek(0));
    }

    /** Consumes an identifier. */
    public String name() {
        if (!peek(0).isName()) throw syntaxError(peek(0));
        return next().name();
    }

    /** How many tokens ahead the bracket is that closes the one at {@code ahead}; the end if none does. */
    public int closing(int ahead) {
        int depth = 0;
        for (int each = ahead; ; each++) {
            Token token = peek(each);
            if (token.isAny("(", "[", "{")) depth++;
            else if (token.isAny(")", "]", "}")) depth--;
            if (depth == 0 || token.kind() == Kind.END) return each;
        }
    }

    /** Consumes so many tokens, and returns their text. */
    public Lexer.Statement take(int count) {
        int start = peek(0).start();
        int end = count == 0 ? start : peek(count - 1).end();
        at = Math.min(tokens.size(), at + count);
        return new Lexer.Statement(sql.substring(start, end), start);
    }

    public Lexer.Statement rest() {
        return take(tokens.size() - at);
    }

    /** In code points from 1, as errors state it. */
    public int position(Token token) {
        return sql.codePointCount(0, token.start()) + 1;
    }

    public SqlFailure syntaxError(Token near) {
        String shown = sql.substring(near.start(), Math.min(near.end(), near.start() + SHOWN_CHARS_MAX));
        String message =
                switch (near.kind()) {
                    case END -> "syntax error at end of input";
                    case UNCLOSED -> "unterminated quotation or comment at or near \"" + shown + "\"";
                    default -> "syntax error at or near \"" + shown + "\"";
                };
        return new SqlFailure(SqlState.SYNTAX_ERROR, message).at(position(near));
    }

    private int end() {
        return tokens.isEmpty() ? 0 : tokens.get(tokens.size() - 1).end();
    }
}

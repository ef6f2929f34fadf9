package akkord.protocol.door.amqp.v10.message;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import com.google.re2j.Pattern;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.BooleanExpression;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.strict.ParseException;
import org.apache.activemq.artemis.selector.strict.StrictParser;
import org.apache.activemq.artemis.selector.strict.StrictParserConstants;
import org.apache.activemq.artemis.selector.strict.Token;
import org.apache.activemq.artemis.selector.strict.TokenMgrError;
import org.jspecify.annotations.Nullable;

/**
 * A JMS message selector, parsed and evaluated by ActiveMQ Artemis's library. That library matches LIKE by backtracking, which one
 * pattern can keep busy for hours. Each LIKE is therefore replaced by an identifier whose value RE2/J computes in linear time.
 */
public final class Selector {

    public static final int CHARS_MAX = 4096;

    /** Bounds the recursion of parser and evaluation. The literals of a list after IN do not count. */
    private static final int OPERATORS_MAX = 256;

    private static final String LIKE_PREFIX = "akkord-like-";

    private record Like(String identifier, Pattern pattern) {}

    private final Map<String, Like> likes = new HashMap<>(0);
    private final BooleanExpression expression;

    /** @throws AmqpException if the text is no selector, or is too long */
    public Selector(String text) {
        try {
            if (text.length() > CHARS_MAX) throw new ParseException("it may have " + CHARS_MAX + " characters");
            StrictParser parser = new StrictParser(new StringReader(withoutLikes(tokens(text))));
            expression = parser.JmsSelector();
            if (parser.getNextToken().kind != StrictParserConstants.EOF)
                throw new ParseException("unexpected " + parser.token.image);
        } catch (ParseException | TokenMgrError | RuntimeException wrong) {
            String reason =
                    String.valueOf(wrong.getMessage()).lines().findFirst().orElse("");
            throw AmqpException.invalid("the selector " + AmqpException.quoted(text) + " is wrong: " + reason);
        }
    }

    /** False also if the result is unknown, as after a missing property, a wrong type or a division by zero. */
    public boolean matches(OutgoingMessage message) {
        try {
            return expression.matches(new Values(message));
        } catch (FilterException | RuntimeException unknown) {
            return false;
        }
    }

    private static List<Token> tokens(String text) throws ParseException {
        StrictParser parser = new StrictParser(new StringReader(text));
        List<Token> tokens = new ArrayList<>();
        int operators = 0;
        for (Token next = parser.getNextToken(); next.kind != StrictParserConstants.EOF; next = parser.getNextToken()) {
            if (next.kind == StrictParserConstants.XPATH || next.kind == StrictParserConstants.XQUERY)
                throw new ParseException(next.image + " is not part of JMS");
            if (!isOperand(next) && !next.image.equals(",") && ++operators > OPERATORS_MAX)
                throw new ParseException("it may have " + OPERATORS_MAX + " operators and parentheses");
            tokens.add(next);
        }
        return tokens;
    }

    private static boolean isOperand(Token token) {
        return token.kind >= StrictParserConstants.DECIMAL_LITERAL && token.kind <= StrictParserConstants.QUOTED_ID;
    }

    /** Replaces each {@code identifier [NOT] LIKE pattern [ESCAPE character]}. */
    private String withoutLikes(List<Token> tokens) throws ParseException {
        StringJoiner text = new StringJoiner(" ");
        for (int at = 0; at < tokens.size(); at++) {
            Token token = tokens.get(at);
            if (token.kind == StrictParserConstants.LIKE) throw new ParseException("LIKE must follow an identifier");
            boolean isNegated = kind(tokens, at + 1) == StrictParserConstants.NOT;
            int likeAt = at + (isNegated ? 2 : 1);
            boolean isIdentifier =
                    token.kind == StrictParserConstants.ID || token.kind == StrictParserConstants.QUOTED_ID;
            if (!isIdentifier || kind(tokens, likeAt) != StrictParserConstants.LIKE) {
                text.add(token.image);
                continue;
            }
            boolean hasEscape = kind(tokens, likeAt + 2) == StrictParserConstants.ESCAPE;
            String name = LIKE_PREFIX + likes.size();
            Pattern pattern = pattern(literal(tokens, likeAt + 1), hasEscape ? literal(tokens, likeAt + 3) : null);
            likes.put(name, new Like(token.kind == StrictParserConstants.ID ? token.image : unquoted(token), pattern));
            text.add((isNegated ? "(NOT \"" : "(\"") + name + "\")");
            at = likeAt + (hasEscape ? 3 : 1);
        }
        return text.toString();
    }

    private static int kind(List<Token> tokens, int at) {
        return at < tokens.size() ? tokens.get(at).kind : StrictParserConstants.EOF;
    }

    private static String literal(List<Token> tokens, int at) throws ParseException {
        if (kind(tokens, at) != StrictParserConstants.STRING_LITERAL)
            throw new ParseException("a string must follow LIKE and ESCAPE");
        return unquoted(tokens.get(at));
    }

    private static String unquoted(Token token) {
        String quote = token.image.substring(0, 1);
        return token.image.substring(1, token.image.length() - 1).replace(quote + quote, quote);
    }

    private static Pattern pattern(String like, @Nullable String escape) throws ParseException {
        if (escape != null && escape.length() != 1) throw new ParseException("ESCAPE takes one character");
        StringBuilder regex = new StringBuilder();
        boolean isEscaped = false;
        for (int character : like.codePoints().toArray()) {
            if (!isEscaped && escape != null && character == escape.charAt(0)) {
                isEscaped = true;
                continue;
            }
            if (!isEscaped && character == '%') regex.append(".*");
            else if (!isEscaped && character == '_') regex.append('.');
            else regex.append(Pattern.quote(Character.toString(character)));
            isEscaped = false;
        }
        return Pattern.compile(regex.toString(), Pattern.DOTALL);
    }

    private final class Values implements Filterable {

        private final OutgoingMessage message;

        Values(OutgoingMessage message) {
            this.message = message;
        }

        @Override
        public @Nullable Object getProperty(SimpleString identifier) {
            Like like = likes.get(identifier.toString());
            if (like == null) return message.selectorValue(identifier.toString());
            Object value = message.selectorValue(like.identifier());
            return value == null
                    ? null
                    : value instanceof String text && like.pattern().matches(text);
        }

        @Override
        public <T> @Nullable T getBodyAs(Class<T> type) {
            return null;
        }

        @Override
        public @Nullable Object getLocalConnectionId() {
            return null;
        }
    }
}
